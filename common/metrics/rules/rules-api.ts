import { AppError } from '@/common/base/errors';
import { QueryError } from '../graphite/query-error';
import { matcherOf } from '../promql/matcher';
import { matchersOf } from '../promql/query-source';
import type { Labels } from '../promql/vector';
import type { RuleAlert, RuleGroupStatus, RuleStatus } from './rule-status';

const NEVER = '0001-01-01T00:00:00Z';

/**
 * The `data` of Prometheus' `/api/v1/rules` and `/api/v1/alerts`.
 * Source: https://prometheus.io/docs/prometheus/latest/querying/api/#rules
 * @throws {AppError} INVALID for an unknown `type` or an invalid `match[]`
 */
export function rulesResponse(
  path: 'rules' | 'alerts',
  groups: readonly RuleGroupStatus[],
  given: URLSearchParams,
): object {
  if (path === 'alerts') {
    const rules = groups.flatMap((group) => group.rules);
    return { alerts: rules.flatMap(({ alerts }) => alerts.map(alertOf)) };
  }
  const type = given.get('type') ?? '';
  if (!['', 'alert', 'record'].includes(type)) {
    throw new AppError('INVALID', 'Expected type=alert or type=record.');
  }
  const allows = (name: string, value: string) =>
    !given.has(name) || given.getAll(name).includes(value);
  const isSelected = labelFilter(given.getAll('match[]'));
  const withAlerts = given.get('exclude_alerts') !== 'true';
  const listed = groups
    .filter(({ name, file }) => allows('rule_group[]', name) && allows('file[]', file))
    .map(({ name, file, intervalMs, limit, evaluatedMs, durationMs, rules }) => {
      const lastEvaluation = evaluatedMs === 0 ? NEVER : new Date(evaluatedMs).toISOString();
      return {
        name,
        file,
        limit,
        lastEvaluation,
        interval: intervalMs / 1_000,
        evaluationTime: durationMs / 1_000,
        rules: rules
          .filter((rule) => rule.type.startsWith(type) && allows('rule_name[]', rule.name))
          .filter((rule) => isSelected(rule.labels))
          .map((rule) => ({ ...ruleOf(rule, withAlerts), lastEvaluation })),
      };
    });
  return { groups: listed.filter(({ rules }) => rules.length > 0) };
}

/** Accepts the labels that match any selector, or all labels if there is none. */
function labelFilter(selectors: readonly string[]): (labels: Labels) => boolean {
  try {
    const sets = selectors.map((selector) => matchersOf(selector).map(matcherOf));
    return (labels) =>
      sets.length === 0 || sets.some((set) => set.every((matches) => matches(labels)));
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    throw new AppError('INVALID', `match[]: ${error.message}.`);
  }
}

function ruleOf(rule: RuleStatus, withAlerts: boolean): object {
  const { type, name, query, labels, health, lastError, alerts } = rule;
  const common = {
    type,
    name,
    query,
    labels,
    health,
    ...(lastError !== '' && { lastError }),
    evaluationTime: rule.durationMs / 1_000,
  };
  if (type === 'recording') return common;
  const isFiring = alerts.some(({ state }) => state === 'firing');
  return {
    ...common,
    state: isFiring ? 'firing' : (alerts[0]?.state ?? 'inactive'),
    duration: rule.forMs / 1_000,
    keepFiringFor: rule.keepFiringForMs / 1_000,
    annotations: rule.annotations,
    alerts: withAlerts ? alerts.map(alertOf) : [],
  };
}

function alertOf({ labels, annotations, state, activeAtMs, value }: RuleAlert): object {
  return { labels, annotations, state, activeAt: new Date(activeAtMs).toISOString(), value };
}
