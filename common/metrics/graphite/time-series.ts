import type { AggregationName } from './aggregations';

export type Value = number | null;

/** One value a step, as Graphite's functions see a metric; null where nothing was: a gap is a gap. */
export interface TimeSeries {
  /** What a chart's legend says. */
  readonly name: string;
  /** The pattern or call that it came from: functions that combine series name their result by it. */
  readonly pathExpression: string;
  readonly tags: Readonly<Record<string, string>>;
  /** Of the first value, in seconds since the epoch; each value is of the step that begins there. */
  readonly startSeconds: number;
  readonly stepSeconds: number;
  readonly values: readonly Value[];
  /** How several values become one where there is no room for all of them. */
  readonly consolidateBy: AggregationName;
  /** Where a step holds many samples; see `valuesFor`. */
  readonly rolledUp?: RolledUp | undefined;
}

/** Of the samples in each step, NaN where there are none. */
export interface RolledUp {
  /** Those that it belongs to: once a function has made others of them, it says nothing any more. */
  readonly values: readonly Value[];
  /** Of a counter its last reading, in which all before it are. */
  readonly sum: Float64Array;
  readonly min: Float64Array;
  readonly max: Float64Array;
}

/** Where the step after the last value begins. */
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

/** The same with each value changed; what it does to a gap is for `change` to say. */
export function mapped(
  series: TimeSeries,
  name: string,
  change: (value: Value) => Value,
): TimeSeries {
  return derived(series, name, { values: series.values.map(change) });
}
