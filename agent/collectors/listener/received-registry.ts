import type { Refusal } from './refusal';

/** The state of one received name. */
export interface RegistryEntry {
  /** The number of series that it produces. */
  readonly seriesCount: number;
}

interface Held<Entry> {
  readonly entry: Entry;
  readonly source: string;
  lastSeenMs: number;
}

export interface RegistryLimits {
  /** Maximum series per sender. */
  readonly perSenderMax: number;
  /** A series is no longer reported after this idle time. */
  readonly idleMs: number;
  /** Maximum series across all senders. Default: 1,900. */
  readonly seriesMax?: number;
}

const SERIES_MAX = 1_900;
/**
 * An idle name counts against the quota for this long, so that name churn cannot fill the server's
 * store.
 */
const FORGET_MS = 24 * 3_600_000;

/** All received names, with per-sender and total limits. */
export class ReceivedRegistry<Entry extends RegistryEntry> {
  readonly #limits: RegistryLimits;
  readonly #held = new Map<string, Held<Entry>>();
  readonly #countOf = new Map<string, number>();
  #count = 0;

  constructor(limits: RegistryLimits) {
    this.#limits = limits;
  }

  /** The entry for this name. If it is missing, `make` creates or rejects it. */
  entry(
    key: string,
    from: { source: string; nowMs: number },
    make: () => Entry | Refusal,
  ): Entry | Refusal {
    const held = this.#held.get(key);
    if (held !== undefined) {
      held.lastSeenMs = from.nowMs;
      return held.entry;
    }
    const entry = make();
    if (typeof entry === 'string') return entry;
    const count = (this.#countOf.get(from.source) ?? 0) + entry.seriesCount;
    const isFull = this.#count + entry.seriesCount > (this.#limits.seriesMax ?? SERIES_MAX);
    if (isFull || count > this.#limits.perSenderMax) return 'too_many_series';
    this.#held.set(key, { entry, source: from.source, lastSeenMs: from.nowMs });
    this.#countOf.set(from.source, count);
    this.#count += entry.seriesCount;
    return entry;
  }

  /** Returns the active series and removes expired ones. */
  present(nowMs: number): Entry[] {
    const present: Entry[] = [];
    for (const [key, { entry, source, lastSeenMs }] of this.#held) {
      if (nowMs - lastSeenMs < this.#limits.idleMs) present.push(entry);
      else if (nowMs - lastSeenMs >= FORGET_MS) this.#forget(key, source, entry.seriesCount);
    }
    return present;
  }

  #forget(key: string, source: string, seriesCount: number): void {
    this.#held.delete(key);
    this.#count -= seriesCount;
    const left = (this.#countOf.get(source) ?? 0) - seriesCount;
    if (left > 0) this.#countOf.set(source, left);
    else this.#countOf.delete(source);
  }
}
