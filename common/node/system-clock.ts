import type { Clock } from '@/common/base/clock';

/** The clock of this process. Timers do not keep the process alive: whoever serves or listens does. */
export const systemClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    timer.unref();
    return () => clearTimeout(timer);
  },
};
