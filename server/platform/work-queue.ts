import { AppError } from '@/common/base/errors';

export interface WorkQueueLimits {
  /** Maximum concurrent tasks. */
  readonly runningMax: number;
  /** Maximum queued tasks. */
  readonly waitingMax: number;
  /** The error message for a full queue. */
  readonly refusal: string;
}

/** Runs tasks in FIFO order with limited concurrency. */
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
