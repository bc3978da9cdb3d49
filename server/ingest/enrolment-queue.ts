import { AppError } from '@/common/base/errors';
import { createWorkQueue } from '@/server/platform/work-queue';
import type { NodeAdmitter } from './enrolment/admit-node';

/** A host normally tries once, and retries if the response is lost. */
const TRIES_MAX = 3;
/** Each enrolment reads and writes the database, so bursts of a thousand hosts are queued. */
const AT_ONCE = {
  runningMax: 4,
  waitingMax: 256,
  refusal: 'Too many hosts are enrolling. Try again in a minute.',
};

/** Queues enrolments, because any client can request one. */
export interface EnrolmentQueue {
  /** For one connection. Concurrent requests get an `AppError` FORBIDDEN. */
  forConnection(): NodeAdmitter;
}

export function createEnrolmentQueue({ admit }: NodeAdmitter): EnrolmentQueue {
  const inTurn = createWorkQueue(AT_ONCE);
  return {
    forConnection() {
      let tries = 0;
      let isAsking = false;
      return {
        async admit(...asked) {
          if (isAsking || tries >= TRIES_MAX) {
            throw new AppError(
              'FORBIDDEN',
              `A connection allows one enrolment at a time and at most ${TRIES_MAX} attempts: open another.`,
            );
          }
          tries += 1;
          isAsking = true;
          try {
            return await inTurn(() => admit(...asked));
          } finally {
            isAsking = false;
          }
        },
      };
    },
  };
}
