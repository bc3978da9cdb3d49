import type { Cancel, Clock } from '@/common/base/clock';

export interface HeapTrimmerDeps {
  readonly clock: Clock;
  /** What the heap has taken from the system, used or not. */
  readonly heapBytes: () => number;
  /** CPU milliseconds used so far. */
  readonly cpuMs: () => number;
  /** A full collection of garbage: some 30 ms. */
  readonly collect: () => void;
}

const LOOK_MS = 15_000;
/** What comes and goes at rest. */
const SLACK_BYTES = 2_000_000;
/** Share of one CPU. A busier process would regrow its heap immediately. */
const BUSY_SHARE = 0.01;

/**
 * Gives memory back when work is over, as the periodic collections of the JVM do (JEP 346). V8 does so by itself
 * only when its heap has grown by 10 MB, which is half of an agent's.
 */
export function trimHeap({ clock, heapBytes, cpuMs, collect }: HeapTrimmerDeps): Cancel {
  let leastBytes = 0;
  let wasAtRest = true;
  let cpuMsBefore = cpuMs();
  let cancel = clock.after(LOOK_MS, look);

  function look(): void {
    const isAtRest = cpuMs() - cpuMsBefore < BUSY_SHARE * LOOK_MS;
    leastBytes = Math.min(leastBytes, heapBytes());
    if (isAtRest && heapBytes() > leastBytes + (wasAtRest ? SLACK_BYTES : 0)) {
      // The first one finds the pages that are nearly empty; the second empties them, and gives them back.
      collect();
      collect();
      leastBytes = heapBytes();
    }
    wasAtRest = isAtRest;
    cpuMsBefore = cpuMs();
    cancel = clock.after(LOOK_MS, look);
  }

  return () => cancel();
}
