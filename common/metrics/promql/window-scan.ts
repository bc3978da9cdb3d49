import { HOUR_MS } from '../series/roll-up';
import type { Samples } from '../series/samples';
import { NO_ROLL_UPS, type RollUps } from '../series/week-roll-ups';
import type { HourlyFunction, HourlyWindow } from './hourly-functions';
import { type QueryBudget, VALUE_WORK } from './query-budget';
import { type RangeFunction, slide } from './range-functions';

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
  readonly values: (number | undefined)[] = [];
  usedRollUps = false;
  readonly #plan: ScanPlan;
  readonly #hours: Float64Array;
  readonly #hourly: ReturnType<HourlyFunction> | undefined;
  /** One object for all steps, to avoid garbage. */
  readonly #window: { -readonly [Part in keyof HourlyWindow]: HourlyWindow[Part] };

  /** @param rollUps the hours before the first sample */
  constructor(plan: ScanPlan, { times, values }: Samples, rollUps: RollUps = NO_ROLL_UPS) {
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
    const {
      raw: { apply, cost = 1 },
      rangeMs,
      endsMs,
      timesMs,
      numbers: [first, second],
    } = this.#plan;
    const window = this.#window;
    const { values } = this;
    for (let step = values.length; step < timesMs.length; step++) {
      const endMs = endsMs[step] as number;
      slide(window, endMs - rangeMs, endMs);
      window.timeMs = timesMs[step] as number;
      const length = window.end - window.begin;
      const approximate = this.#hourly && this.#fromRollUps();
      values.push(
        approximate ??
          (length === 0 ? undefined : apply(window, first?.[step] ?? 0, second?.[step] ?? 0)),
      );
      if (budget.work(VALUE_WORK + (length + window.after - window.first) * cost)) return false;
    }
    return true;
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
