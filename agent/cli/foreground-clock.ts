import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '@/common/base/clock';
import { systemClock } from '@/common/node/system-clock';

/** The system clock for a command that waits: a pending timer keeps the process alive. */
export const foregroundClock: Clock = {
  ...systemClock,
  after(delayMs, callback) {
    const cancelled = new AbortController();
    sleep(Math.max(0, delayMs), undefined, { signal: cancelled.signal }).then(
      callback,
      () => undefined,
    );
    return () => cancelled.abort();
  },
};
