import { AppError } from '@/common/base/errors';

export interface WorkQueueLimits {
  /** Done at the same time. */
  readonly runningMax: number;
  /** Those that may wait for them. */
  readonly waitingMax: number;
  /** The error message for a full queue. */
  readonly refusal: string;
}

/** Runs what it is given, a few at a time, in the order of arrival. */
export type WorkQueue = <Result>(work: () => Promise<Result>) => Promise<Result>;

/** A short queue for expensive, publicly reachable work. It throws an `AppError` BUSY when full. */
export function createWorkQueue({ runningMax, waitingMax, refusal }: WorkQueueLimits): WorkQueue {
  const waiting: (() => void)[] = [];
  let running = 0;

  async function enter(): Promise<void> {
    if (running < runningMax) {
      running += 1;
      return;
    }
    if (waiting.length >= waitingMax) throw new AppError('BUSY', refusal);
    await new Promise<void>((resolve) => waiting.push(resolve));
  }

  /** Transfers the slot directly, so that no caller can jump the queue. */
  function leave(): void {
    const next = waiting.shift();
    if (next === undefined) running -= 1;
    else next();
  }

  return async (work) => {
    await enter();
    try {
      return await work();
    } finally {
      leave();
    }
  };
}
