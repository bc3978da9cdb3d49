import { metricRuleState } from '@/common/alerting/metric-rule-state';
import { AppError } from '@/common/base/errors';
import { parseRuleFile } from '@/common/metrics/rules/rule-file';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import { findHandling } from '@/server/fleet/nodes/handling-queries';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { DeployedRules } from './deployed-rules';
import { evaluateGroup, unevaluatedGroup } from './evaluate-group';
import { problemKeys } from './rule-alerts';
import { findGroupStatuses, groupKey } from './rule-group-store';
import { RuleJob, type RuleJobDeps } from './rule-job';

const PREVIEW_RULES_MAX = 100;

export interface RulesModuleDeps extends Omit<RuleJobDeps, 'claim' | 'deployed'> {
  readonly lifecycle: Lifecycle;
  readonly claims: Claims;
}

export interface QueryRuleService {
  /** The deployed groups with their last evaluation. */
  list(): Promise<RuleGroupStatus[]>;
  /** Evaluates a rule file once, without storing anything. @throws {AppError} INVALID */
  preview(text: string): Promise<RuleGroupStatus[]>;
}

/** Prometheus alerting and recording rules from the deployed packs. */
export function openRulesModule(deps: RulesModuleDeps) {
  const { database, clock, claims } = deps;
  const deployed = new DeployedRules(database);
  const job = new RuleJob({ ...deps, deployed, claim: claims.claim('rules') });
  job.start();
  deps.lifecycle.onStop(() => job.stop());
  const service: QueryRuleService = {
    async list() {
      const groups = await deployed.groups();
      if (groups.length === 0) return [];
      const [statuses, handlingOf] = await Promise.all([
        findGroupStatuses(database),
        findHandling(database),
      ]);
      return groups.map((deployedGroup) => {
        const group = statuses.get(groupKey(deployedGroup)) ?? unevaluatedGroup(deployedGroup);
        const rules = group.rules.map((rule) => ({
          ...rule,
          handling: handlingOf(problemKeys(group, rule), metricRuleState(rule)),
        }));
        return { ...group, rules };
      });
    },
    async preview(text) {
      const groups = parseRuleFile('rules.yaml', text);
      if (groups.flatMap(({ rules }) => rules).length > PREVIEW_RULES_MAX) {
        throw new AppError('INVALID', `A preview is limited to ${PREVIEW_RULES_MAX} rules.`);
      }
      const nowMs = Math.round(clock.wallMs());
      const statuses: RuleGroupStatus[] = [];
      for (const group of groups) statuses.push(await evaluateGroup(deps, group, { nowMs }));
      return statuses;
    },
  };
  return { service };
}
