import type { Cancel, Clock } from '@/common/base/clock';
import { atNextTick } from './shared-tick';

export interface HeapTrimmerDeps {
  readonly clock: Clock;
  /** The heap memory allocated from the system, used or not. */
  readonly heapBytes: () => number;
  /** CPU milliseconds used so far. */
  readonly cpuMs: () => number;
  /** Runs a full garbage collection, which takes about 100 ms. */
  readonly collect: () => void;
}

const LOOK_MS = 15_000;
/** An idle heap fluctuates by less between V8's own collections. */
const SLACK_BYTES = 6_000_000;
/** Share of one CPU. A busier process would regrow its heap immediately. */
const BUSY_SHARE = 0.02;

/** Returns memory to the system after startup or a burst of work, once the process is idle. */
export function trimHeap({ clock, heapBytes, cpuMs, collect }: HeapTrimmerDeps): Cancel {
  let leastBytes = 0;
  let wasAtRest = true;
  let cpuMsBefore = cpuMs();
  let cancel = atNextTick(clock, LOOK_MS, look);

  function look(): void {
    const isAtRest = cpuMs() - cpuMsBefore < BUSY_SHARE * LOOK_MS;
    leastBytes = Math.min(leastBytes, heapBytes());
    if (isAtRest && heapBytes() > leastBytes + (wasAtRest ? SLACK_BYTES : 0)) {
      // The first collection finds nearly empty pages. The second evacuates and releases them.
      collect();
      collect();
      leastBytes = heapBytes();
    }
    wasAtRest = isAtRest;
    cpuMsBefore = cpuMs();
    cancel = atNextTick(clock, LOOK_MS, look);
  }

  return () => cancel();
}
