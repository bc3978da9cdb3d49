import type { Cancel, Clock } from '@/common/base/clock';
import { atNextTick } from './shared-tick';

export interface HeapTrimmerDeps {
  readonly clock: Clock;
  /** The heap memory allocated from the system, used or not. */
  readonly heapBytes: () => number;
  /** CPU milliseconds used so far. */
  readonly cpuMs: () => number;
  /** Runs a full garbage collection, which takes about 30 ms. */
  readonly collect: () => void;
}

const LOOK_MS = 15_000;
/** Normal heap fluctuation when idle. */
const SLACK_BYTES = 2_000_000;
/** A collection also discards bytecode, and compiling it again regrows the heap. */
const REST_MS = 300_000;
/** Growth that is collected without waiting for `REST_MS`. */
const URGENT_BYTES = 6_000_000;
/** Share of one CPU. A busier process would regrow its heap immediately. */
const BUSY_SHARE = 0.02;

/**
 * Returns memory to the system when idle, like the JVM's periodic collections (JEP 346). V8 does so
 * only after its heap has grown by 10 MB, which is half of an agent's heap.
 */
export function trimHeap({ clock, heapBytes, cpuMs, collect }: HeapTrimmerDeps): Cancel {
  let leastBytes = 0;
  let wasAtRest = true;
  let restsUntilMs = 0;
  let cpuMsBefore = cpuMs();
  let cancel = atNextTick(clock, LOOK_MS, look);

  function look(): void {
    const isAtRest = cpuMs() - cpuMsBefore < BUSY_SHARE * LOOK_MS;
    leastBytes = Math.min(leastBytes, heapBytes());
    const slackBytes = clock.nowMs() < restsUntilMs ? URGENT_BYTES : SLACK_BYTES;
    if (isAtRest && heapBytes() > leastBytes + (wasAtRest ? slackBytes : 0)) {
      // The first collection finds nearly empty pages. The second evacuates and releases them.
      collect();
      collect();
      leastBytes = heapBytes();
      restsUntilMs = clock.nowMs() + REST_MS;
    }
    wasAtRest = isAtRest;
    cpuMsBefore = cpuMs();
    cancel = atNextTick(clock, LOOK_MS, look);
  }

  return () => cancel();
}
