import { QueryFault } from '../graphite/query-fault';
import type { Grouping } from './syntax';
import { type Column, groupBy, type Outcome, pick, type VectorSeries, vectorOf } from './vector';

const AGGREGATIONS: Readonly<Record<string, (values: readonly number[]) => number>> = {
  sum,
  avg: (values) => sum(values) / values.length,
  min: (values) =>
    values.reduce((least, value) => (value < least || Number.isNaN(least) ? value : least)),
  max: (values) =>
    values.reduce((most, value) => (value > most || Number.isNaN(most) ? value : most)),
  count: (values) => values.length,
  group: () => 1,
  stddev(values) {
    const mean = sum(values) / values.length;
    return Math.sqrt(sum(values.map((value) => (value - mean) ** 2)) / values.length);
  },
};

/** Of `topk(3, …)` and `bottomk(3, …)`: which of two values comes first. */
const RANKINGS: Readonly<Record<string, (a: number, b: number) => number>> = {
  topk: (a, b) => b - a,
  bottomk: (a, b) => a - b,
};

interface Wanted {
  readonly name: string;
  readonly by: Grouping;
  /** Of topk and bottomk, for each step. */
  readonly counts: readonly number[] | undefined;
  readonly at: number;
}

/** @throws {QueryFault} for an aggregation that is not supported */
export function aggregateVector(series: readonly VectorSeries[], wanted: Wanted): Outcome {
  const { name, by, counts, at } = wanted;
  const groups = groupBy(series, by);
  const ranking = Object.hasOwn(RANKINGS, name) ? RANKINGS[name] : undefined;
  if (ranking !== undefined && counts !== undefined) {
    return vectorOf([...groups.values()].flatMap((group) => ranked(group, ranking, counts)));
  }
  const make = Object.hasOwn(AGGREGATIONS, name) ? AGGREGATIONS[name] : undefined;
  if (make === undefined || counts !== undefined || ranking !== undefined) {
    throw new QueryFault(`${name} with these arguments is not supported`, at);
  }
  return vectorOf(
    [...groups.values()].map((group) => ({
      labels: pick(group[0]?.labels ?? {}, by),
      values: merged(group, make),
    })),
  );
}

function merged(
  group: readonly VectorSeries[],
  make: (values: readonly number[]) => number,
): Column {
  const steps = (group[0]?.values ?? []).map((): number[] => []);
  // Series by series, as they lie in memory.
  for (const { values } of group) {
    for (let step = 0; step < steps.length; step++) {
      const value = values[step];
      if (value !== undefined) steps[step]?.push(value);
    }
  }
  return steps.map((known) => (known.length === 0 ? undefined : make(known)));
}

/** Each series keeps its values where it is among the first; of one moment the first comes first. */
function ranked(
  group: readonly VectorSeries[],
  compare: (a: number, b: number) => number,
  counts: readonly number[],
): VectorSeries[] {
  // NaN comes last, whichever end is asked for.
  const order = (a = Number.NaN, b = Number.NaN) =>
    compare(a, b) || Number(Number.isNaN(a)) - Number(Number.isNaN(b));
  const kept = group.map(({ values }) => Array<number | undefined>(values.length).fill(undefined));
  for (const [step, count] of counts.entries()) {
    const found = group.flatMap(({ values }, place) => {
      const value = values[step];
      return value === undefined ? [] : [{ place, value }];
    });
    found.sort((a, b) => order(a.value, b.value));
    for (const { place, value } of found.slice(0, Math.max(0, Math.trunc(count)))) {
      (kept[place] as (number | undefined)[])[step] = value;
    }
  }
  const series = group.map(({ labels }, place) => ({ labels, values: kept[place] ?? [] }));
  return counts.length === 1 ? series.sort((a, b) => order(a.values[0], b.values[0])) : series;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
