import type { Samples } from '../series/samples';
import type { QueryRange } from './define-function';
import { addSample, emptyRollUps, GAP, withGaps } from './rolled-up';
import type { TimeSeries } from './time-series';

/** Supported step sizes in seconds. Each divides an hour. */
const STEPS_SECONDS = [
  1, 2, 3, 4, 5, 6, 10, 12, 15, 20, 30, 40, 45, 60, 90, 120, 180, 240, 300, 600, 900, 1_200, 1_800,
  3_600,
] as const;

/** Allows for sample jitter. */
const TOLERANCE = 1.02;

/** Infers the collection step from the typical sample spacing; undefined for a single sample. */
export function usualStep({ times }: Samples): number | undefined {
  if (times.length < 2) return undefined;
  const distances = times.slice(1).map((time, index) => time - (times[index] as number));
  const usual = (distances.sort()[distances.length >> 1] as number) / 1_000;
  return STEPS_SECONDS.find((step) => step * TOLERANCE >= usual) ?? 3_600;
}

/**
 * The smallest sufficient step that holds a constant number of samples. Otherwise counters would
 * look jagged.
 */
export function widerStep(usualSeconds: number, secondsMin: number): number {
  return STEPS_SECONDS.find((step) => step >= secondsMin && step % usualSeconds === 0) ?? 3_600;
}

export type Steps = Pick<TimeSeries, 'startSeconds' | 'stepSeconds' | 'values' | 'rolledUp'>;

export interface StepOptions extends QueryRange {
  readonly stepSeconds: number;
  /** Whether this is the collection step, with one sample each. */
  readonly isUsual: boolean;
  /** Uses each step's last sample instead of the average. */
  readonly isCounter: boolean;
}

/** Steps that start in (`fromSeconds`, `untilSeconds`], as in Graphite. */
export function stepsOf({ fromSeconds, untilSeconds }: QueryRange, stepSeconds: number) {
  const before = Math.floor(fromSeconds / stepSeconds);
  const count = Math.floor(untilSeconds / stepSeconds) - before;
  return { startSeconds: (before + 1) * stepSeconds, stepSeconds, count };
}

/**
 * One value per step; null without a sample. At the collection step, boundaries are placed farthest
 * from the samples, so that those at :09.99 and :20.01 fall in consecutive steps.
 */
export function inSteps({ times, values }: Samples, wanted: StepOptions): Steps {
  const { startSeconds, stepSeconds, count } = stepsOf(wanted, wanted.stepSeconds);
  const stepMs = stepSeconds * 1_000;
  const phaseMs = wanted.isUsual ? (times[0] ?? 0) % stepMs : stepMs / 2;
  const columns = emptyRollUps(count);
  const last = new Float64Array(count).fill(GAP);
  const counts = new Uint32Array(count);
  for (let index = 0; index < times.length; index++) {
    const time = (times[index] as number) - startSeconds * 1_000;
    const step = Math.round((time - phaseMs) / stepMs);
    if (step < 0 || step >= count) continue;
    const value = values[index] as number;
    addSample(columns, step, value);
    last[step] = value;
    counts[step] = (counts[step] as number) + 1;
  }
  const { isCounter, isUsual } = wanted;
  const sum = isCounter ? last : columns.sum;
  const found = withGaps(isCounter ? last : sum.map((total, at) => total / (counts[at] as number)));
  const rolledUp = isUsual ? undefined : { ...columns, sum, values: found };
  return { startSeconds, stepSeconds, values: found, rolledUp };
}
