import type { Clock } from '@/common/base/clock';

/** libuv reads so many datagrams of a socket in one turn of the event loop; fewer were all that there was. */
const READ_A_TURN = 32;
/** Packets queued for longer miss their probe's timeout. */
const STANDING_MS_MAX = 1_000;

/**
 * Detects a standing queue as in CoDel (RFC 8289). A CPU-starved member that processes it in order
 * responds late to every probe, attracts more probes and never catches up.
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
