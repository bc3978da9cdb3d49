import type { Cancel, Clock } from '@/common/base/clock';

/** Periods that are multiples of this share their wake-ups. */
export const TICK_MS = 2_000;

/** One timer for all callbacks that are due at the same time. */
class Ticks {
  readonly #clock: Clock;
  readonly #due = new Map<number, { readonly calls: Set<() => void>; readonly cancel: Cancel }>();
  /** A real timer can fire a millisecond early, which must not repeat its tick. */
  #firedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  next(periodMs: number): number {
    return (Math.floor(Math.max(this.#clock.nowMs(), this.#firedMs) / periodMs) + 1) * periodMs;
  }

  add(dueMs: number, callback: () => void): Cancel {
    const tick = this.#due.get(dueMs) ?? {
      calls: new Set(),
      cancel: this.#clock.after(Math.max(0, dueMs - this.#clock.nowMs()), () => this.#fire(dueMs)),
    };
    this.#due.set(dueMs, tick);
    const call = (): void => callback();
    tick.calls.add(call);
    return () => {
      if (!tick.calls.delete(call) || tick.calls.size > 0) return;
      tick.cancel();
      if (this.#due.get(dueMs) === tick) this.#due.delete(dueMs);
    };
  }

  #fire(dueMs: number): void {
    this.#firedMs = Math.max(this.#firedMs, dueMs);
    const calls = this.#due.get(dueMs)?.calls ?? [];
    this.#due.delete(dueMs);
    for (const call of calls) call();
  }
}

const ticks = new WeakMap<Clock, Ticks>();

/**
 * Calls `callback` once, at the clock's next multiple of `periodMs`. Use it for polling: a wake-up
 * costs more than most polls, because it starts with cold CPU caches.
 */
export function atNextTick(clock: Clock, periodMs: number, callback: () => void): Cancel {
  return atTime(clock, ticksOf(clock).next(periodMs), callback);
}

/** Calls `callback` once at this monotonic time, with one timer for all callers of that time. */
export function atTime(clock: Clock, dueMs: number, callback: () => void): Cancel {
  return ticksOf(clock).add(dueMs, callback);
}

function ticksOf(clock: Clock): Ticks {
  const known = ticks.get(clock) ?? new Ticks(clock);
  ticks.set(clock, known);
  return known;
}
