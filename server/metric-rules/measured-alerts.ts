import type { RuleContext } from '@/common/metrics/rules/evaluate-rule';
import type { RuleGroupStatus, RuleStatus } from '@/common/metrics/rules/rule-status';
import { type FiringAlert, isEvaluated } from './rule-alerts';

const STRING = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/.source;
/** Strings, comments and label matchers come first, so that their contents are skipped. */
const TOKEN = new RegExp(
  String.raw`${STRING}|#.*|\{(?:${STRING}|[^}"'\x60])*\}|([=!<>]=|[<>])(?:\s*bool\b)?|[\w:]+`,
  'gi',
);

/**
 * Rewrites an alert's query so that it returns a series whenever its data exists: comparisons and
 * `unless` no longer filter.
 * @returns undefined for a query about absent data, which ends only when the data returns
 */
export function unfilteredQuery(query: string): string | undefined {
  let isAboutAbsence = false;
  const text = query.replace(TOKEN, (token, comparison: string | undefined) => {
    isAboutAbsence ||= token === 'absent' || token === 'absent_over_time';
    if (comparison !== undefined) return `${comparison} bool `;
    return token.toLowerCase() === 'unless' ? 'or' : token;
  });
  return isAboutAbsence ? undefined : text;
}

/** The ended alerts that recovered: their rule ran, and their series still has data. */
export async function findMeasured(
  ended: readonly FiringAlert[],
  group: RuleGroupStatus | undefined,
  query: RuleContext['query'],
): Promise<ReadonlySet<FiringAlert>> {
  const evaluated = ended.filter(({ name }) => isEvaluated(name, group));
  const rules = (group?.rules ?? []).filter((rule) =>
    evaluated.some(({ name }) => name === rule.name),
  );
  // The alert about a failing rule has no series.
  const measured = new Set(
    evaluated.filter(({ name }) => rules.every((rule) => rule.name !== name)),
  );
  for (const rule of rules) {
    const hasData = await dataTest(rule, query);
    for (const alert of evaluated)
      if (alert.name === rule.name && hasData(alert)) measured.add(alert);
  }
  return measured;
}

async function dataTest(
  rule: RuleStatus,
  query: RuleContext['query'],
): Promise<(alert: FiringAlert) => boolean> {
  const text = unfilteredQuery(rule.query);
  if (text === undefined) return () => true;
  const identity = (labels: FiringAlert['labels']): string =>
    JSON.stringify(
      Object.entries(labels)
        .filter(
          ([name]) =>
            name !== '__name__' && name !== 'alertname' && !Object.hasOwn(rule.labels, name),
        )
        .sort(),
    );
  // If the data cannot be read, the recovery is not proven.
  const samples = await query(text).catch(() => []);
  const present = new Set(samples.map(({ Labels }) => identity(Labels)));
  return ({ labels }) => present.has(identity(labels));
}
