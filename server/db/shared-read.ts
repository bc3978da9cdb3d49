import type { Clock } from '@/common/base/clock';

export interface SharedReadOptions<Value> {
  readonly clock: Clock;
  readonly read: () => Promise<Value>;
  /** The minimum time from the start of this value's read to the start of the next. */
  readonly restMsAfter: (value: Value) => number;
  /** Awaited before each read, so that callers who arrive meanwhile share it. */
  readonly gather?: () => Promise<void>;
}

/**
 * Coalesces a fleet-wide read that every node requests. Callers during a read or its cooldown share
 * the next one, so no result is older than its request.
 */
export class SharedRead<Value> {
  readonly #options: SharedReadOptions<Value>;
  #last: Promise<Value> | undefined;
  /** The start time of the read; infinite while it is pending. */
  #readMs = 0;

  constructor(options: SharedReadOptions<Value>) {
    this.#options = options;
  }

  /** @param sinceMs the result must have been read after this time */
  since(sinceMs: number): Promise<Value> {
    if (this.#last !== undefined && this.#readMs > sinceMs) return this.#last;
    const next = this.#after(this.#last);
    // The next caller retries a failed read.
    next.catch(() => {
      if (this.#last === next) this.#last = undefined;
    });
    this.#last = next;
    return next;
  }

  async #after(before: Promise<Value> | undefined): Promise<Value> {
    const { clock, read, restMsAfter, gather } = this.#options;
    const beforeMs = this.#readMs;
    this.#readMs = Number.POSITIVE_INFINITY;
    const restMs = (await before?.then(restMsAfter, () => 0)) ?? 0;
    const waitMs = beforeMs + restMs - clock.nowMs();
    if (waitMs > 0) await new Promise<void>((resolve) => clock.after(waitMs, resolve));
    if (gather !== undefined) await gather();
    this.#readMs = clock.nowMs();
    return read();
  }
}
