import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';

export interface LoopDelay {
  readonly meanMs: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/**
 * Each sample wakes the process, a large part of an idle server's CPU use. Stalls may be
 * underestimated by this much.
 */
const RESOLUTION_MS = 100;
const WINDOW_MS = 60_000;
const NS_PER_MS = 1e6;

/** Measures event loop lag over the previous and current minute. */
export function createLoopMonitor(clock: Clock) {
  const histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  let last: LoopDelay | undefined;
  const job = new Job({ clock, pauseMs: WINDOW_MS, run: turn });

  // The histogram includes the timer's own period.
  const ms = (ns: number) => Math.max(0, ns / NS_PER_MS - RESOLUTION_MS);
  const current = (): LoopDelay => {
    if (histogram.count === 0) return { meanMs: 0, p99Ms: 0, maxMs: 0 };
    return {
      meanMs: ms(histogram.mean),
      p99Ms: ms(histogram.percentile(99)),
      maxMs: ms(histogram.max),
    };
  };

  async function turn(): Promise<void> {
    last = current();
    histogram.reset();
  }

  return {
    start(): void {
      histogram.enable();
      job.start();
    },
    stop(): void {
      void job.stop();
      histogram.disable();
    },
    delay: (): LoopDelay => last ?? current(),
  };
}

export type LoopMonitor = ReturnType<typeof createLoopMonitor>;
