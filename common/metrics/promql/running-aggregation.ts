import type { Grouping } from './syntax';
import {
  type Column,
  keyOf,
  type Labels,
  type Outcome,
  pick,
  type Spend,
  type VectorSeries,
  vectorOf,
} from './vector';

/** Keeps a second sum from overflowing where the mean does not. */
const SCALE = 2 ** -32;

/** The running statistics of one group, by step. */
class Totals {
  readonly labels: Labels;
  dropsName = false;
  readonly counts: Float64Array;
  /** The sums or extremes. */
  readonly results: Float64Array;
  readonly #lost: Float64Array;
  readonly #scaled: Float64Array;

  constructor(labels: Labels, steps: number) {
    this.labels = labels;
    this.counts = new Float64Array(steps);
    this.results = new Float64Array(steps);
    this.#lost = new Float64Array(steps);
    this.#scaled = new Float64Array(steps);
  }

  /** Neumaier's compensated summation. */
  add(values: Column): void {
    const { counts, results } = this;
    const lost = this.#lost;
    const scaled = this.#scaled;
    for (let step = 0; step < values.length; step++) {
      const value = values[step];
      if (value === undefined) continue;
      const total = results[step] as number;
      const next = total + value;
      (lost[step] as number) +=
        Math.abs(total) >= Math.abs(value) ? total - next + value : value - next + total;
      (scaled[step] as number) += value * SCALE;
      (counts[step] as number) += 1;
      results[step] = next;
    }
  }

  /** NaN remains only if all values are. @param sign 1 for the maximum, -1 for the minimum */
  compare(values: Column, sign: number): void {
    const { counts, results } = this;
    for (let step = 0; step < values.length; step++) {
      const value = values[step];
      if (value === undefined) continue;
      const best = results[step] as number;
      if (counts[step] === 0 || sign * value > sign * best || Number.isNaN(best))
        results[step] = value;
      counts[step] = 1;
    }
  }

  sum(step: number): number {
    const total = this.results[step] as number;
    return Number.isFinite(total) ? total + (this.#lost[step] as number) : total;
  }

  mean(step: number): number {
    const [total, count] = [this.sum(step), this.counts[step] as number];
    return Number.isFinite(total) ? total / count : (this.#scaled[step] as number) / count / SCALE;
  }
}

const RESULTS = new Map<string, (totals: Totals, step: number) => number | undefined>([
  ['sum', (totals, step) => totals.sum(step)],
  ['avg', (totals, step) => totals.mean(step)],
  ['min', ({ results }, step) => results[step]],
  ['max', ({ results }, step) => results[step]],
  ['count', ({ counts }, step) => counts[step]],
  ['group', () => 1],
]);

const NO_LABELS: Labels = {};

export interface RunningAggregation {
  readonly add: (series: VectorSeries) => void;
  finish(): Outcome;
}

/** Aggregates series without holding them. Undefined for an aggregation that needs all values. */
export function startAggregation(
  name: string,
  by: Grouping,
  spend: Spend,
): RunningAggregation | undefined {
  const resultAt = RESULTS.get(name);
  if (resultAt === undefined) return undefined;
  const sign = Number(name === 'max') - Number(name === 'min');
  const isSingle = by.isOnly && by.labels.length === 0;
  const groups = new Map<string, Totals>();
  return {
    add({ labels: own, values, dropsName = false }) {
      const labels = isSingle ? NO_LABELS : pick(own, by);
      let totals = groups.get(keyOf(labels));
      if (totals === undefined) {
        spend(2 * values.length);
        totals = new Totals(labels, values.length);
        groups.set(keyOf(labels), totals);
      }
      totals.dropsName ||= dropsName;
      if (sign === 0) totals.add(values);
      else totals.compare(values, sign);
    },
    finish: () =>
      vectorOf(
        Array.from(groups.values(), (totals) => ({
          labels: totals.labels,
          values: Array.from(totals.counts, (count, step) =>
            count === 0 ? undefined : resultAt(totals, step),
          ),
          ...(totals.dropsName && { dropsName: true }),
        })),
      ),
  };
}
