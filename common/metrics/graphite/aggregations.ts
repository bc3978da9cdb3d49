import type { Value } from './time-series';

type Aggregation = (values: readonly number[], length: number) => number;

/**
 * Graphite's aggregation functions (`aggFunc`). Gaps are ignored, and all-gap input yields a gap.
 * `length` includes gaps.
 */
const AGGREGATIONS = {
  average: (values) => sum(values) / values.length,
  avg_zero: (values, length) => sum(values) / length,
  median,
  sum,
  min,
  max,
  diff: (values) => values.reduce((rest, value) => rest - value),
  stddev,
  count: (values) => values.length,
  range: (values) => max(values) - min(values),
  multiply: (values) => values.reduce((product, value) => product * value),
  first: (values) => values[0] as number,
  last: (values) => values.at(-1) as number,
} as const satisfies Record<string, Aggregation>;

export type AggregationName = keyof typeof AGGREGATIONS;

const ALIASES: Readonly<Record<string, AggregationName>> = {
  avg: 'average',
  total: 'sum',
  current: 'last',
  rangeOf: 'range',
};

export const AGGREGATION_NAMES: readonly string[] = [
  ...Object.keys(AGGREGATIONS),
  ...Object.keys(ALIASES),
];

/** Resolves aliases such as `avg`, `average` and `averageSeries`; undefined if unknown. */
export function aggregationByName(name: string): AggregationName | undefined {
  // Graphite's `countSeries` counts gaps too, which no aggregation here does.
  const short = name === 'countSeries' ? name : name.replace(/Series$/, '');
  if (Object.hasOwn(AGGREGATIONS, short)) return short as AggregationName;
  return Object.hasOwn(ALIASES, short) ? ALIASES[short] : undefined;
}

export function aggregate(name: AggregationName, values: readonly Value[]): Value {
  const known = withoutGaps(values);
  // As with Graphite, a product with a missing factor is missing.
  if (known.length === 0 || (name === 'multiply' && known.length < values.length)) return null;
  return AGGREGATIONS[name](known, values.length);
}

/** Avoids a copy in the common case without gaps: a year of 100 nodes has a million values. */
function withoutGaps(values: readonly Value[]): readonly number[] {
  for (const value of values) {
    if (value === null) return values.filter((one) => one !== null);
  }
  return values as readonly number[];
}

function sum(values: readonly number[]): number {
  let total = 0;
  for (const value of values) total += value;
  return total;
}

function min(values: readonly number[]): number {
  let least = Number.POSITIVE_INFINITY;
  for (const value of values) if (value < least) least = value;
  return least;
}

function max(values: readonly number[]): number {
  let most = Number.NEGATIVE_INFINITY;
  for (const value of values) if (value > most) most = value;
  return most;
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] as number;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] as number) + upper) / 2;
}

/** Population standard deviation. */
function stddev(values: readonly number[]): number {
  const mean = sum(values) / values.length;
  return Math.sqrt(sum(values.map((value) => (value - mean) ** 2)) / values.length);
}
