import type { Clock } from '@/common/base/clock';

export interface SharedReadOptions<Value> {
  readonly clock: Clock;
  readonly read: () => Promise<Value>;
  /** From the beginning of the read that found this until that of the next. */
  readonly restMsAfter: (value: Value) => number;
}

/**
 * What goes through all nodes, and is asked for by each of them. Those that ask during a read, or in the rest
 * after it, share the next one: so nobody gets what is older than its question.
 */
export class SharedRead<Value> {
  readonly #options: SharedReadOptions<Value>;
  #last: Promise<Value> | undefined;
  /** When its reading began; infinite while it is still to begin. */
  #readMs = 0;

  constructor(options: SharedReadOptions<Value>) {
    this.#options = options;
  }

  /** @param sinceMs nothing that was read until then will do */
  since(sinceMs: number): Promise<Value> {
    if (this.#last !== undefined && this.#readMs > sinceMs) return this.#last;
    const next = this.#after(this.#last);
    // What failed is read again by the next who asks.
    next.catch(() => {
      if (this.#last === next) this.#last = undefined;
    });
    this.#last = next;
    return next;
  }

  async #after(before: Promise<Value> | undefined): Promise<Value> {
    const { clock, read, restMsAfter } = this.#options;
    const beforeMs = this.#readMs;
    this.#readMs = Number.POSITIVE_INFINITY;
    const restMs = (await before?.then(restMsAfter, () => 0)) ?? 0;
    const waitMs = beforeMs + restMs - clock.nowMs();
    if (waitMs > 0) await new Promise<void>((resolve) => clock.after(waitMs, resolve));
    this.#readMs = clock.nowMs();
    return read();
  }
}
