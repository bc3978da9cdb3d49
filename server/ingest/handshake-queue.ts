import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';

/** Each handshake costs a signature and two statements. */
const HANDSHAKES_PER_SECOND = 200;

/** The burst size, so that a small fleet never waits. */
const AT_ONCE_MAX = 50;
const PLACE_MS = 1_000 / HANDSHAKES_PER_SECOND;

/**
 * Above this database queue length, handshakes are rejected and retry slots are spaced further
 * apart. Agents time out after ten seconds and retry, wasting the work, so a slow server would
 * otherwise never recover its fleet.
 */
const STATEMENTS_WAITING_MAX = 50;
const PLACE_BEHIND_MS = 5 * PLACE_MS;
/** A new node costs far more than a reconnection, and each rejected attempt costs two signatures. */
export const NEW_NODE_PLACE_MS = 10 * PLACE_MS;

export interface HandshakeQueue {
  /**
   * @throws {AppError} BUSY with an individual retry time, so that rejected agents do not retry
   *   simultaneously
   */
  enter(): void;
}

/**
 * Limits reconnections to a rate that the database can sustain. After an initial burst, each agent
 * gets its own retry slot, which minimises waiting and avoids a thundering herd.
 */
export function createHandshakeQueue(
  clock: Clock,
  statementsWaiting: () => number = () => 0,
  areReportsBehind: () => boolean = () => false,
  placeBehindMs = PLACE_BEHIND_MS,
): HandshakeQueue {
  let tokens = AT_ONCE_MAX;
  let countedMs = clock.nowMs();
  let nextPlaceMs = 0;

  return {
    enter() {
      const nowMs = clock.nowMs();
      tokens = Math.min(AT_ONCE_MAX, tokens + (nowMs - countedMs) / PLACE_MS);
      countedMs = nowMs;
      const isBehind = statementsWaiting() > STATEMENTS_WAITING_MAX || areReportsBehind();
      if (tokens >= 1 && !isBehind) {
        tokens -= 1;
        return;
      }
      nextPlaceMs = Math.max(nextPlaceMs, nowMs) + (isBehind ? placeBehindMs : PLACE_MS);
      throw new AppError('BUSY', 'Too many agents are connecting; try again in a moment.', {
        retryAfterMs: Math.ceil(nextPlaceMs - nowMs),
      });
    },
  };
}
