import type { Expression } from './syntax';
import { type Labels, type Outcome, type VectorSeries, vectorOf } from './vector';

/** The result of `absent` and `absent_over_time`: 1 at each step without any series. */
export function absent(
  argument: Expression,
  series: readonly VectorSeries[],
  timesMs: readonly number[],
): Outcome {
  const values = timesMs.map((_, step) =>
    series.some((one) => one.values[step] !== undefined) ? undefined : 1,
  );
  return vectorOf([{ labels: impliedLabels(argument), values }]);
}

/** Labels that a selector fixes with `=` and does not constrain again. */
function impliedLabels(argument: Expression): Labels {
  if (argument.kind !== 'selector') return {};
  const labels = new Map<string, string>();
  const seen = new Set(['__name__']);
  for (const { label, operator, value } of argument.matchers) {
    if (operator === '=' && value !== '' && !seen.has(label)) labels.set(label, value);
    else labels.delete(label);
    if (operator === '=') seen.add(label);
  }
  return Object.fromEntries(labels);
}
