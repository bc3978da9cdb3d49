import { handlingOf } from '@/common/alerting/handling';
import { metricRuleState } from '@/common/alerting/metric-rule-state';
import type { HealthCount, ProblemSummary } from '@/common/alerting/problem-summary';
import { CHECK_STATES_BY_RANK, type CheckCounts, countsOf } from '@/common/base/check-counts';
import type { Clock } from '@/common/base/clock';
import { HEALTH_ORDER, type Health, needsAttention } from '@/common/base/health';
import type { Attention, Overview } from '@/common/fleet/node';
import { attentionOfCheck, attentionOfNode, byAttention } from '@/common/monitoring/attention';
import type { Sql } from '@/server/db/database';
import type { NodeService } from '@/server/fleet/nodes/node-service';
import { firingAlerts, problemKeys } from '@/server/metric-rules/rule-alerts';
import type { QueryRuleService } from '@/server/metric-rules/rules-module';
import { countHandledChecks, findProblems } from '@/server/monitoring/checks/check-list-queries';
import type { createCheckService } from '@/server/monitoring/checks/check-service';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { withStates } from '@/server/monitors/monitor-reader';
import { findMonitors } from '@/server/monitors/monitor-store';
import type { HealthService } from '../health/health-service';
import { countOpenAlerts, findOtherAlerts, withoutAlerted } from './summary-queries';

interface SummaryServiceDeps {
  readonly database: Sql;
  readonly clock: Clock;
  readonly nodes: Pick<NodeService, 'fleet' | 'byHealth'>;
  readonly checks: Pick<ReturnType<typeof createCheckService>, 'counts' | 'problems'>;
  readonly deployedMonitors: Pick<DeployedMonitors, 'list'>;
  readonly queryRules: Pick<QueryRuleService, 'list'>;
  readonly health: Pick<HealthService, 'server'>;
}

export interface SummaryService {
  get(): Promise<ProblemSummary>;
  overview(): Promise<Overview>;
}

export function createSummaryService(deps: SummaryServiceDeps): SummaryService {
  return { get: () => summaryOf(deps), overview: () => overviewOf(deps) };
}

async function summaryOf(deps: SummaryServiceDeps): Promise<ProblemSummary> {
  const { database, clock } = deps;
  const alerts = (await countOpenAlerts(database)).map(({ isAcknowledged, hold, ...one }) => ({
    ...one,
    handling: handlingOf(isAcknowledged, hold),
  }));
  const { counts } = await deps.checks.counts();
  const handled = await countHandledChecks(database, clock.wallMs());
  const handledCounts = byState(handled);
  const unhandled = CHECK_STATES_BY_RANK.map((state) => ({
    state,
    handling: null,
    count: counts[state] - handledCounts[state],
  }));
  const nodes = (await deps.nodes.byHealth()).map((one) => ({ ...one, count: one.ids.length }));
  const [monitors, rules] = [await monitorsOf(deps), await rulesOf(deps)];
  return {
    sections: {
      alerts: byHealth(alerts),
      nodes: byHealth(nodes),
      checks: byHealth([...unhandled, ...handled]),
      monitors: byHealth(monitors.map(asDown)),
      metricRules: byHealth(rules),
    },
    alerts: byState(alerts),
    unhandled: byState(alerts.filter(needsAttention)),
    checks: counts,
    monitors: byState(monitors),
    metricRules: byState(rules),
  };
}

const NO_NODE = { nodeId: '', nodeName: '', nodes: 0, check: null, sinceMs: null };

async function overviewOf(deps: SummaryServiceDeps): Promise<Overview> {
  const { database, clock } = deps;
  const fleet = await deps.nodes.fleet();
  const nowMs = clock.wallMs();
  const isFailing = (one: Health): boolean => one.handling !== null || needsAttention(one);
  const monitors = (await monitorsOf(deps)).filter(isFailing).map(asDown);
  const rules = (await rulesOf(deps)).filter(isFailing);
  const stored = await findMonitors(
    database,
    monitors.map(({ name }) => name),
  );
  const listed = [...monitors, ...rules].flatMap(({ keys }) => keys);
  const others = [
    ...monitors.map(({ name, title, state, handling }) => {
      const { output: text = '', sinceMs = null } = stored.get(name)?.status ?? {};
      const path = `/monitors/${name}`;
      return { kind: 'monitor' as const, state, handling, title, text, sinceMs, path };
    }),
    ...rules.map(({ keys: _, count: __, ...rule }) => ({ kind: 'metric-rule' as const, ...rule })),
    ...(await findOtherAlerts(database, listed, nowMs)).map((alert) => {
      const { id, severity: state, handling, title, openedMs: sinceMs, node } = alert;
      const about = node && { nodeId: node.id, nodeName: node.name, nodes: 1 };
      const path = `/alerts/${id}`;
      return {
        kind: 'alert' as const,
        state,
        handling,
        title,
        text: title,
        sinceMs,
        path,
        ...about,
      };
    }),
    ...(await withoutAlerted(database, deps.health.server().problems)).map((text) => {
      const path = '/settings/health';
      return {
        kind: 'server',
        state: 'warning',
        handling: null,
        title: 'Server',
        text,
        path,
      } as const;
    }),
  ];
  const all: Attention[] = [
    ...fleet.nodes.flatMap((node) => attentionOfNode(node, nowMs)),
    ...(await findProblems(database, nowMs, true)).map(attentionOfCheck),
    ...others.map((item) => ({ ...NO_NODE, ...item })),
  ].sort(byAttention);
  return {
    ...fleet,
    problems: await deps.checks.problems(),
    attention: all.filter(needsAttention),
    handled: all.filter(({ handling }) => handling !== null),
  };
}

/** The monitors that are not paused. */
async function monitorsOf({ database, clock, deployedMonitors }: SummaryServiceDeps) {
  const all = await withStates(database, await deployedMonitors.list(), clock.wallMs());
  return all.filter(({ definition }) => !definition?.paused).map((one) => ({ ...one, count: 1 }));
}

/** Pages call a critical monitor down. */
function asDown<Monitor extends Health>({ state, ...monitor }: Monitor) {
  return { ...monitor, state: state === 'critical' ? ('down' as const) : state };
}

async function rulesOf({ queryRules }: SummaryServiceDeps) {
  return (await queryRules.list()).flatMap((group) =>
    group.rules.map((rule) => ({
      state: metricRuleState(rule),
      handling: rule.handling ?? null,
      title: rule.name,
      text: [...firingAlerts({ ...group, rules: [rule] }).values()][0]?.text ?? '',
      path: `/checks/rules?q=${encodeURIComponent(rule.name)}`,
      keys: problemKeys(group, rule),
      count: 1,
    })),
  );
}

function sumOf(rows: readonly HealthCount[], wanted: Partial<Health>): number {
  return rows
    .filter(
      (row) =>
        row.state === wanted.state &&
        (wanted.handling === undefined || row.handling === wanted.handling),
    )
    .reduce((sum, { count }) => sum + count, 0);
}

function byHealth(rows: readonly HealthCount[]): HealthCount[] {
  const all = HEALTH_ORDER.map((health) => ({ ...health, count: sumOf(rows, health) }));
  return all.filter(({ count }) => count > 0);
}

function byState(rows: readonly HealthCount[]): CheckCounts {
  return countsOf(CHECK_STATES_BY_RANK.map((state) => sumOf(rows, { state })));
}
