import type { AggregationName } from './aggregations';

export type Value = number | null;

/** A Graphite series with one value per step. Null is a gap. */
export interface TimeSeries {
  /** Legend text. */
  readonly name: string;
  /** The source pattern or call, which combining functions use to name their result. */
  readonly pathExpression: string;
  readonly tags: Readonly<Record<string, string>>;
  /** Start of the first step, in seconds since the epoch. */
  readonly startSeconds: number;
  readonly stepSeconds: number;
  readonly values: readonly Value[];
  /** Aggregation used for downsampling. */
  readonly consolidateBy: AggregationName;
  /** Set if steps contain multiple samples; see `valuesFor`. */
  readonly rolledUp?: RolledUp | undefined;
}

/** Per-step sample aggregates; NaN for empty steps. */
export interface RolledUp {
  /** The values that this rollup describes. It is invalid once a function replaces them. */
  readonly values: readonly Value[];
  /** For counters, the last reading, which is already cumulative. */
  readonly sum: Float64Array;
  readonly min: Float64Array;
  readonly max: Float64Array;
}

/** End of the last step. */
export function endOf({ startSeconds, stepSeconds, values }: TimeSeries): number {
  return startSeconds + stepSeconds * values.length;
}

/** A series derived by a function and named after it. */
export function derived(
  series: TimeSeries,
  name: string,
  change: Partial<Pick<TimeSeries, 'startSeconds' | 'stepSeconds' | 'values' | 'consolidateBy'>>,
): TimeSeries {
  return { ...series, ...change, name, pathExpression: name };
}

/** Maps each value, including gaps, through `change`. */
export function mapped(
  series: TimeSeries,
  name: string,
  change: (value: Value) => Value,
): TimeSeries {
  return derived(series, name, { values: series.values.map(change) });
}
