import type { Clock } from '@/common/base/clock';

/**
 * A Lamport clock in milliseconds. It strictly increases regardless of the wall clock and exceeds
 * every observed value, so it preserves causal order.
 */
export interface Tick {
  next(): number;
  /** Observes a value from another server, or from before this server's clock was set back. */
  witness(tickMs: number): void;
}

export function createTick(clock: Clock): Tick {
  let lastMs = 0;
  return {
    next() {
      lastMs = Math.max(Math.floor(clock.wallMs()), lastMs + 1);
      return lastMs;
    },
    witness(tickMs) {
      lastMs = Math.max(lastMs, tickMs);
    },
  };
}
