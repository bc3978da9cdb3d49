import { HOUR_MS } from '../series/roll-up';
import type { Samples } from '../series/samples';
import { NO_ROLL_UPS, type RollUps } from '../series/week-roll-ups';
import type { HourlyFunction, HourlyWindow } from './hourly-functions';
import { type QueryBudget, VALUE_WORK } from './query-budget';
import type { RangeFunction } from './range-functions';

/** A function and its window at each step. */
export interface ScanPlan {
  readonly raw: RangeFunction;
  readonly hourly: HourlyFunction | undefined;
  readonly rangeMs: number;
  readonly endsMs: readonly number[];
  readonly timesMs: readonly number[];
  /** The scalar arguments at each step. */
  readonly numbers: readonly (readonly number[])[];
}

/** Applies a function to each window of one series. */
export class WindowScan {
  readonly values: (number | undefined)[];
  usedRollUps = false;
  #step = 0;
  readonly #plan: ScanPlan;
  readonly #hours: Float64Array;
  readonly #hourly: ReturnType<HourlyFunction> | undefined;
  /** One object for all steps, to avoid garbage. */
  readonly #window: { -readonly [Part in keyof HourlyWindow]: HourlyWindow[Part] };

  /** @param rollUps the hours before the first sample */
  constructor(plan: ScanPlan, { times, values }: Samples, rollUps: RollUps = NO_ROLL_UPS) {
    this.values = new Array(plan.timesMs.length);
    this.#plan = plan;
    this.#hours = rollUps.hours;
    this.#hourly = rollUps.hours.length === 0 ? undefined : plan.hourly?.(rollUps);
    this.#window = {
      times,
      values,
      begin: 0,
      end: 0,
      first: 0,
      after: 0,
      startMs: 0,
      endMs: 0,
      timeMs: 0,
    };
  }

  /** Continues until the budget's turn is over. @returns whether the scan is complete */
  advance(budget: QueryBudget): boolean {
    const { raw, rangeMs, endsMs, timesMs, numbers } = this.#plan;
    const { apply, cost = 1 } = raw;
    const [first, second] = numbers;
    const window = this.#window;
    const { values } = this;
    const { times } = window;
    const hasRollUps = this.#hourly !== undefined;
    const { workLeft } = budget;
    let { begin, end } = window;
    let step = this.#step;
    let work = 0;
    // Samples are usually regular, so a window moves by as many as in the previous step.
    let stride = times.length;
    while (step < timesMs.length) {
      const endMs = endsMs[step] as number;
      const startMs = endMs - rangeMs;
      stride = indexAfter(times, endMs, end, stride) - end;
      end += stride;
      begin = indexAfter(times, startMs, begin, stride);
      window.begin = begin;
      window.end = end;
      window.startMs = startMs;
      window.endMs = endMs;
      window.timeMs = timesMs[step] as number;
      const approximate = hasRollUps ? this.#fromRollUps() : undefined;
      if (approximate !== undefined || begin === end) values[step] = approximate;
      else values[step] = apply(window, first?.[step] ?? 0, second?.[step] ?? 0);
      step += 1;
      work += VALUE_WORK + (end - begin + window.after - window.first) * cost;
      if (work >= workLeft) break;
    }
    this.#step = step;
    return !budget.work(work);
  }

  #fromRollUps(): number | undefined {
    const window = this.#window;
    const hours = this.#hours;
    while (window.after < hours.length && (hours[window.after] as number) * HOUR_MS < window.endMs)
      window.after += 1;
    while (
      window.first < window.after &&
      ((hours[window.first] as number) + 1) * HOUR_MS <= window.startMs
    )
      window.first += 1;
    const value = window.first < window.after ? this.#hourly?.(window) : undefined;
    if (value !== undefined) this.usedRollUps = true;
    return value;
  }
}

/** The first index from `start` with a time after `limitMs`. @param stride the likely distance */
function indexAfter(times: Float64Array, limitMs: number, start: number, stride: number): number {
  const { length } = times;
  let index = start + stride;
  if (stride === 0 || index > length || (times[index - 1] as number) > limitMs) index = start;
  while (index < length && (times[index] as number) <= limitMs) index += 1;
  return index;
}
