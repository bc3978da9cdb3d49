import { QueryError } from '../graphite/query-error';
import { numberText } from './matrix-text';
import { compareValues, quantile, variance } from './statistics';
import type { Grouping } from './syntax';
import {
  assertLabelName,
  type Column,
  emptyColumn,
  groupBy,
  keyOf,
  type Labels,
  type Outcome,
  pick,
  type Spend,
  type VectorSeries,
  vectorOf,
  withFinalLabels,
  withLabel,
} from './vector';

type Reduce = (values: readonly number[], parameter: number) => number;

const AGGREGATIONS: Readonly<Record<string, Reduce>> = {
  stdvar: (values) => variance(values),
  stddev: (values) => Math.sqrt(variance(values)),
  quantile: (values, rank) => quantile(rank, values),
};

type Order = (a?: number, b?: number) => number;

/** Aggregations that select series, by their order. */
const RANKINGS: Readonly<Record<string, Order>> = {
  topk: (a, b) => compareValues(-1, a, b),
  bottomk: (a, b) => compareValues(1, a, b),
  limitk: () => 0,
};

interface Wanted {
  readonly name: string;
  readonly by: Grouping;
  /** The scalar parameter at each step; empty if there is none. */
  readonly counts: readonly number[];
  readonly at: number;
}

/** @throws {QueryError} for an invalid parameter */
export function aggregateVector(series: readonly VectorSeries[], wanted: Wanted): Outcome {
  const { name, by, counts, at } = wanted;
  const groups = [...groupBy(series, by).values()];
  const order = RANKINGS[name];
  if (order !== undefined) {
    if (counts.some(Number.isNaN)) throw new QueryError(`${name}: the parameter is NaN`, at);
    return vectorOf(groups.flatMap((group) => ranked(group, order, counts)));
  }
  const reduce = AGGREGATIONS[name];
  if (reduce === undefined) throw new QueryError(`${name} is not supported`, at);
  return vectorOf(
    groups.map((group) => ({
      labels: pick(group[0]?.labels ?? {}, by),
      values: reduced(group, reduce, counts),
      ...(group.some(({ dropsName }) => dropsName) && { dropsName: true }),
    })),
  );
}

/** `count_values`: one series for each group and distinct value. */
export function countValues(
  series: readonly VectorSeries[],
  label: string,
  by: Grouping,
  spend: Spend,
): Outcome {
  assertLabelName(label);
  const grouping = by.isOnly ? { ...by, labels: [...by.labels, label] } : by;
  const found = new Map<string, { labels: Labels; values: (number | undefined)[] }>();
  for (const { labels: own, values } of withFinalLabels(series)) {
    const columns = new Map<number, (number | undefined)[]>();
    const columnOf = (value: number) => {
      spend(values.length + LABEL_COST);
      const labels = pick(withLabel(own, label, numberText(value)), grouping);
      const result = found.get(keyOf(labels)) ?? { labels, values: emptyColumn(values.length) };
      found.set(keyOf(labels), result);
      columns.set(value, result.values);
      return result.values;
    };
    for (const [step, value] of values.entries()) {
      if (value === undefined) continue;
      const column = columns.get(value) ?? columnOf(value);
      column[step] = (column[step] ?? 0) + 1;
    }
  }
  return vectorOf([...found.values()]);
}

/** Building a label set takes as long as this many values. */
const LABEL_COST = 50;

function reduced(
  group: readonly VectorSeries[],
  reduce: Reduce,
  parameters: readonly number[],
): Column {
  const steps = (group[0]?.values ?? []).map((): number[] => []);
  // Series by series, in memory order.
  for (const { values } of group) {
    for (let step = 0; step < steps.length; step++) {
      const value = values[step];
      if (value !== undefined) steps[step]?.push(value);
    }
  }
  return steps.map((known, step) =>
    known.length === 0 ? undefined : reduce(known, parameters[step] ?? 0),
  );
}

/** Each series keeps its values at the steps where it is selected. An instant result is sorted. */
function ranked(
  group: readonly VectorSeries[],
  order: Order,
  counts: readonly number[],
): VectorSeries[] {
  const kept = group.map(({ values }) => emptyColumn(values.length));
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
  const series = group.map((one, place) => ({ ...one, values: kept[place] ?? [] }));
  return counts.length === 1 ? series.sort((a, b) => order(a.values[0], b.values[0])) : series;
}
