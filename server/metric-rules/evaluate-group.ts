import { setImmediate } from 'node:timers/promises';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { keyOf } from '@/common/metrics/promql/vector';
import { evaluateRule, type RuleContext } from '@/common/metrics/rules/evaluate-rule';
import type { Rule } from '@/common/metrics/rules/rule-file';
import type { RuleAlert, RuleGroupStatus, RuleStatus } from '@/common/metrics/rules/rule-status';
import type { TemplateSample } from '@/common/metrics/rules/template-functions';
import type { PrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import type { ExternalStore } from '@/server/metrics/storage/sample-store';
import type { DeployedGroup } from './deployed-rules';

/** After a longer gap between evaluations, pending alerts start over. */
const OUTAGE_TOLERANCE_MS = 3_600_000;

export interface EvaluateGroupDeps {
  readonly prometheus: Pick<PrometheusService, 'query'>;
  readonly clock: Clock;
  readonly origin: string;
  readonly externalStore?: Pick<ExternalStore, 'delayMs' | 'isComplete'> | undefined;
}

export interface GroupRun {
  readonly nowMs: number;
  readonly previous?: RuleGroupStatus | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Stores the output of a rule before the next rule runs. */
  record?(ruleKey: string, samples: readonly TemplateSample[], atMs: number): Promise<void>;
}

/** Evaluates the rules of a group in order. A failing rule keeps its alerts. */
export async function evaluateGroup(
  deps: EvaluateGroupDeps,
  group: DeployedGroup,
  { nowMs, previous, record, signal }: GroupRun,
): Promise<RuleGroupStatus> {
  const { clock } = deps;
  const atMs = queryTimeMs(deps, group, nowMs);
  const query = queryAt(deps.prometheus, atMs);
  const context: RuleContext = { nowMs, query, limit: group.limit, externalUrl: deps.origin };
  const before = previousAlerts(
    previous && deps.externalStore ? withoutPause(previous, nowMs) : previous,
    nowMs,
  );
  const rules: RuleStatus[] = [];
  for (const [key, rule] of keyedRules(group.rules)) {
    signal?.throwIfAborted();
    const startMs = clock.nowMs();
    const status = { ...unevaluatedRule(rule), alerts: before.get(key) ?? [] };
    try {
      if (group.error !== undefined) throw new Error(group.error);
      const { samples, ...result } = await evaluateRule(rule, status.alerts, context);
      Object.assign(status, result, { health: 'ok' });
      await record?.(key, samples, atMs);
    } catch (error) {
      Object.assign(status, { health: 'err', lastError: messageOf(error) });
    }
    rules.push({ ...status, durationMs: clock.nowMs() - startMs });
    await setImmediate();
  }
  const durationMs = rules.reduce((sum, rule) => sum + rule.durationMs, 0);
  return { ...unevaluatedGroup(group), evaluatedMs: nowMs, durationMs, rules };
}

/** Rules query a time for which all samples are readable. */
export function queryTimeMs(
  { externalStore }: EvaluateGroupDeps,
  group: DeployedGroup | undefined,
  nowMs: number,
): number {
  return nowMs - (group?.queryOffsetMs ?? 0) - (externalStore?.delayMs ?? 0);
}

/** Skipped evaluations do not count toward `for`, because the condition may not have held. */
function withoutPause(status: RuleGroupStatus, nowMs: number): RuleGroupStatus {
  const pauseMs = Math.max(0, nowMs - status.evaluatedMs - status.intervalMs);
  const delayed = (alert: RuleAlert): RuleAlert =>
    alert.state === 'pending' ? { ...alert, activeAtMs: alert.activeAtMs + pauseMs } : alert;
  return {
    ...status,
    rules: status.rules.map((rule) => ({ ...rule, alerts: rule.alerts.map(delayed) })),
  };
}

export function unevaluatedGroup(group: DeployedGroup): RuleGroupStatus {
  const { file, name, intervalMs, limit } = group;
  const rules = group.rules.map(unevaluatedRule);
  return { file, name, intervalMs, limit, evaluatedMs: 0, durationMs: 0, rules };
}

function unevaluatedRule(rule: Rule): RuleStatus {
  return { ...rule, health: 'unknown', lastError: '', series: 0, durationMs: 0, alerts: [] };
}

/** A rule keeps its identity, and its alerts, while its name and labels stay the same. */
export function keyedRules<Kind extends Rule>(rules: readonly Kind[]): Map<string, Kind> {
  const keyed = new Map<string, Kind>();
  for (const rule of rules) {
    let key = `${rule.type} ${rule.name} ${keyOf(rule.labels)}`;
    while (keyed.has(key)) key += '+';
    keyed.set(key, rule);
  }
  return keyed;
}

function previousAlerts(
  previous: RuleGroupStatus | undefined,
  nowMs: number,
): Map<string, readonly RuleAlert[]> {
  if (previous === undefined) return new Map();
  const isRecent = nowMs - previous.evaluatedMs <= previous.intervalMs + OUTAGE_TOLERANCE_MS;
  return new Map(
    [...keyedRules(previous.rules)].map(([key, { alerts }]) => [
      key,
      alerts.filter(({ state }) => isRecent || state === 'firing'),
    ]),
  );
}

export function queryAt(
  prometheus: EvaluateGroupDeps['prometheus'],
  atMs: number,
): RuleContext['query'] {
  return async (text) => {
    const outcome = await prometheus.query(text, { startMs: atMs, stepMs: 0, count: 1 });
    const series = outcome.kind === 'vector' ? outcome.series : [{ ...outcome, labels: {} }];
    return series.map(({ labels, values }) => ({ Labels: labels, Value: values[0] as number }));
  };
}
