import { LockQueue } from '@/server/db/lock-queue';

/** Enough that their series and first reports fill a batch. */
const AT_ONCE = 4;
/** Each step of a session waits for a batch of reports, and an agent gives up after ten seconds. */
const WAITING_MAX = 8;

export interface FirstSessionQueue {
  isFull(): boolean;
  run<Result>(open: () => Promise<Result>): Promise<Result>;
}

/**
 * Opens the sessions of new nodes a few at a time. Each then queues dozens of statements, so a
 * burst of them would delay the reports and pages of the running fleet for seconds.
 */
export function createFirstSessionQueue(): FirstSessionQueue {
  const lanes = Array.from({ length: AT_ONCE }, () => new LockQueue());
  let entered = 0;
  return {
    isFull: () => lanes.reduce((sum, { waiting }) => sum + waiting, 0) >= WAITING_MAX,
    run(open) {
      entered += 1;
      return (lanes[entered % AT_ONCE] as LockQueue).run(open);
    },
  };
}
