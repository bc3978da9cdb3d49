import type { Samples } from './samples';

export const HOUR_MS = 3_600_000;

/** What is kept of a stretch of samples when the samples themselves are gone. */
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

/** @param values of tidy samples, at least one. */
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

/** Values of few decimals have a sum of as few; with what adding them left behind it, it is packed in four times the bytes. */
function withoutNoise(sum: number, errorMax: number): number {
  for (const power of POWERS) {
    const near = Math.round(sum * power) / power + 0;
    if (Math.abs(near - sum) <= errorMax) return near;
  }
  return sum;
}

/** The values of tidy samples, hour by hour; hours are counted since the epoch. */
export function* byHour({
  times,
  values,
}: Samples): Generator<readonly [hour: number, Float64Array]> {
  for (let start = 0; start < times.length; ) {
    const hour = Math.floor((times[start] as number) / HOUR_MS);
    let end = start + 1;
    while (end < times.length && (times[end] as number) < (hour + 1) * HOUR_MS) end += 1;
    yield [hour, values.subarray(start, end)];
    start = end;
  }
}
