import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';

/** Sessions that are opened in a second; each costs a signature and two statements. */
const HANDSHAKES_PER_SECOND = 200;

/** So many may come at once: a small fleet never waits. */
const AT_ONCE_MAX = 50;
const PLACE_MS = 1_000 / HANDSHAKES_PER_SECOND;

/**
 * Statements that wait for the database while it keeps up. Beyond it nobody else is let in, and places are
 * further apart: who waits for longer than ten seconds hangs up and asks again, and what was done for it was
 * in vain; so a slow machine would never get its fleet back.
 */
const STATEMENTS_WAITING_MAX = 50;
const PLACE_BEHIND_MS = 5 * PLACE_MS;

export interface HandshakeQueue {
  /**
   * @throws {AppError} BUSY for one too many at this moment, with a time of its own to come back:
   *   agents that are sent away at once must not come back at once
   */
  enter(): void;
}

/**
 * Lets a fleet that lost its server back in at a rate that the database bears. The first come in at
 * once; each of the others is given a place in the time that follows, so that they neither wait
 * longer than they must nor come back together.
 */
export function createHandshakeQueue(
  clock: Clock,
  statementsWaiting: () => number = () => 0,
  areReportsBehind: () => boolean = () => false,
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
      nextPlaceMs = Math.max(nextPlaceMs, nowMs) + (isBehind ? PLACE_BEHIND_MS : PLACE_MS);
      throw new AppError('BUSY', 'Too many agents are connecting; try again in a moment.', {
        retryAfterMs: Math.ceil(nextPlaceMs - nowMs),
      });
    },
  };
}
