import type { Samples } from './samples';

export const HOUR_MS = 3_600_000;

/** Aggregates that are retained after the raw samples expire. */
export interface RollUp {
  readonly min: number;
  readonly max: number;
  readonly sum: number;
  readonly count: number;
  /** The value of the latest sample. */
  readonly last: number;
}

export interface HourRollUp extends RollUp {
  /** Since the epoch. */
  readonly hour: number;
}

/** @param values non-empty values of sorted, deduplicated samples */
export function rollUp(values: Float64Array): RollUp {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  let sum = 0;
  for (const value of values) {
    if (value < min) min = value;
    if (value > max) max = value;
    sum += value;
  }
  const count = values.length;
  const errorMax = Number.EPSILON * count ** 2 * Math.max(-min, max);
  return { min, max, sum: withoutNoise(sum, errorMax), count, last: values.at(-1) as number };
}

const POWERS = [1, 10, 100, 1_000, 10_000];

/**
 * Removes rounding noise from a sum of short decimals, which would otherwise take four times the
 * space.
 */
function withoutNoise(sum: number, errorMax: number): number {
  for (const power of POWERS) {
    const near = Math.round(sum * power) / power + 0;
    if (Math.abs(near - sum) <= errorMax) return near;
  }
  return sum;
}

/** Splits sorted, deduplicated samples by hour since the epoch. */
export function* byHour({
  times,
  values,
}: Samples): Generator<readonly [hour: number, Float64Array]> {
  for (let start = 0; start < times.length;) {
    const hour = Math.floor((times[start] as number) / HOUR_MS);
    let end = start + 1;
    while (end < times.length && (times[end] as number) < (hour + 1) * HOUR_MS) end += 1;
    yield [hour, values.subarray(start, end)];
    start = end;
  }
}
