import type { Clock } from '@/common/base/clock';

/** libuv reads so many datagrams of a socket in one turn of the event loop; fewer were all that there was. */
const READ_A_TURN = 32;
/** What waits behind such a queue comes too late for whoever probes. */
const STANDING_MS_MAX = 1_000;

/**
 * Whether a socket's queue stands, as CoDel asks it (RFC 8289). A member that is short of processor and works
 * through it in order answers every probe too late, is accused, and is then probed by all: it would never catch up.
 */
export class StandingQueue {
  readonly #clock: Clock;
  #inTurn = 0;
  /** Since when the socket was not read to its end. */
  #sinceMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isStanding(): boolean {
    return this.#sinceMs !== undefined;
  }

  /** To be asked for each datagram that is read. @returns whether it has waited too long, until none waits */
  isOverdue(): boolean {
    if (this.#inTurn === 0 && this.#sinceMs === undefined) setImmediate(this.#endTurn);
    this.#inTurn += 1;
    return this.#sinceMs !== undefined && this.#clock.nowMs() - this.#sinceMs > STANDING_MS_MAX;
  }

  readonly #endTurn = (): void => {
    const isMore = this.#inTurn >= READ_A_TURN;
    this.#inTurn = 0;
    this.#sinceMs = isMore ? (this.#sinceMs ?? this.#clock.nowMs()) : undefined;
    if (isMore) setImmediate(this.#endTurn);
  };
}
