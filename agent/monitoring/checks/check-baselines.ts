import { z } from 'zod';
import { type Baseline, baseline, newBaseline } from '@/common/base/baseline/baseline-state';
import { constantBaseline, LEARNING_MS } from '@/common/base/baseline/learning';
import { type Observation, observe } from '@/common/base/baseline/observe';
import { DAY_MS } from '@/common/base/duration';
import type { Comparison } from '@/common/expression/value-history';
import { Missing } from '@/common/expression/values';

const series = z.object({
  /** The item; empty for a check without items. */
  subject: z.string(),
  name: z.string(),
  /** The check's age at the last sample. */
  seenMs: z.number(),
  baseline,
});

type Series = Readonly<z.output<typeof series>>;

export const storedBaselines = z.object({ ageMs: z.number(), series: z.array(series) });

type StoredBaselines = z.output<typeof storedBaselines>;

const SERIES_MAX = 500;
/** The history of an item that is no longer listed lasts this long. */
const UNUSED_MS = 15 * DAY_MS;

/** The baselines of one check, by item and name. */
export class CheckBaselines {
  /** The least recently used first. */
  readonly #series: Map<string, Series>;
  /** How long the check has run. Unlike the time of day, it neither jumps nor counts downtime. */
  #ageMs: number;
  /** The age at the previous run. */
  #earlierMs: number;
  #ranNowMs: number | undefined;

  constructor(stored?: StoredBaselines) {
    this.#ageMs = stored?.ageMs ?? 0;
    this.#earlierMs = this.#ageMs;
    this.#series = new Map(stored?.series.map((one) => [keyOf(one.subject, one.name), one]));
  }

  get stored(): StoredBaselines {
    return { ageMs: this.#ageMs, series: [...this.#series.values()] };
  }

  beginRun(nowMs: number, intervalMs: number): void {
    this.#earlierMs = this.#ageMs;
    this.#ageMs += Math.min(nowMs - (this.#ranNowMs ?? nowMs), 2 * intervalMs);
    this.#ranNowMs = nowMs;
    for (const [key, { seenMs }] of this.#series) {
      if (this.#ageMs - seenMs < UNUSED_MS) break;
      this.#series.delete(key);
    }
  }

  /** Changes nothing. After `save`, the same comparison adds no time until the next run. */
  observe(subject: string, comparison: Comparison, wallMs: number): Observation | Missing {
    const { name, value, tolerance, isReady } = comparison;
    const known = this.#series.get(keyOf(subject, name));
    if (known === undefined && this.#isFull())
      return new Missing(`a check can compare at most ${SERIES_MAX} values with their history`);
    const elapsedMs = known ? this.#ageMs - Math.max(known.seenMs, this.#earlierMs) : 0;
    const followsGap = known !== undefined && known.seenMs < this.#earlierMs;
    const isSame = known?.baseline.direction === tolerance.direction;
    const before = isSame ? known.baseline : this.#first(comparison, wallMs);
    return observe(before, { value, elapsedMs, wallMs, isReady, followsGap }, tolerance);
  }

  /** @returns whether the value became unusual, or usual again */
  save(subject: string, name: string, next: Baseline): boolean {
    const key = keyOf(subject, name);
    const wasUnusual = this.#series.get(key)?.baseline.departure?.isConfirmed ?? false;
    this.#series.delete(key);
    this.#series.set(key, { subject, name, seenMs: this.#ageMs, baseline: next });
    if (this.#series.size > SERIES_MAX) this.#series.delete(this.#series.keys().next().value ?? '');
    return wasUnusual !== (next.departure?.isConfirmed ?? false);
  }

  /**
   * Makes the present level the usual one, by learning the unusual values again.
   * @param subject by default, all
   * @returns whether any was unusual
   */
  accept(subject?: string): boolean {
    const unusual = [...this.#series.values()].filter(
      (one) => one.subject === (subject ?? one.subject) && one.baseline.departure?.isConfirmed,
    );
    for (const one of unusual)
      this.save(one.subject, one.name, newBaseline(one.baseline.direction));
    return unusual.length > 0;
  }

  #first({ tolerance: { direction }, initial }: Comparison, wallMs: number): Baseline {
    if (initial === null || this.#ageMs === 0) return newBaseline(direction);
    const learnedMs = Math.min(this.#ageMs, LEARNING_MS);
    return { ...constantBaseline(direction, initial, wallMs), learnedMs };
  }

  /** Values that are in use are never evicted. */
  #isFull(): boolean {
    if (this.#series.size < SERIES_MAX) return false;
    const [oldest] = this.#series.values();
    return oldest !== undefined && oldest.seenMs >= this.#earlierMs;
  }
}

function keyOf(subject: string, name: string): string {
  return `${subject}\n${name}`;
}
