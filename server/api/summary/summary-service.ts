import { metricRuleState } from '@/common/alerting/metric-rule-state';
import type { ProblemSummary } from '@/common/alerting/problem-summary';
import type { CheckCounts } from '@/common/base/check-counts';
import { NO_CHECKS } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import type { Clock } from '@/common/base/clock';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import type { CheckTotals } from '@/common/monitoring/check-view';
import type { Sql } from '@/server/db/database';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { findMonitorStates } from '@/server/monitors/monitor-store';
import { countOpenAlerts } from './summary-queries';

interface SummaryServiceDeps {
  readonly database: Sql;
  readonly clock: Clock;
  readonly checks: { counts(): Promise<CheckTotals> };
  readonly deployedMonitors: Pick<DeployedMonitors, 'list'>;
  readonly queryRules: { list(): Promise<readonly RuleGroupStatus[]> };
}

export interface SummaryService {
  get(): Promise<ProblemSummary>;
}

export function createSummaryService({
  database,
  clock,
  checks,
  deployedMonitors,
  queryRules,
}: SummaryServiceDeps): SummaryService {
  return {
    async get() {
      const alerts = await countOpenAlerts(database);
      const active = (await deployedMonitors.list()).filter(
        ({ definition }) => !definition?.paused,
      );
      const states = await findMonitorStates(database, clock.wallMs());
      const rules = (await queryRules.list()).flatMap((group) => group.rules);
      return {
        alerts: byState(alerts),
        unhandled: byState(alerts.filter(({ isUnhandled }) => isUnhandled)),
        checks: (await checks.counts()).counts,
        monitors: byState(
          active.map(({ name }) => ({ state: states.get(name) ?? 'pending', count: 1 })),
        ),
        metricRules: byState(rules.map((rule) => ({ state: metricRuleState(rule), count: 1 }))),
      };
    },
  };
}

function byState(
  rows: readonly { readonly state: CheckState; readonly count: number }[],
): CheckCounts {
  const counts = { ...NO_CHECKS };
  for (const { state, count } of rows) counts[state] += count;
  return counts;
}
