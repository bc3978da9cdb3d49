import type { Clock } from '@/common/base/clock';

/**
 * libuv reads up to this many datagrams per event loop iteration. Fewer means that the socket is
 * drained.
 */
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
  /** Since when the socket has not been drained. */
  #sinceMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isStanding(): boolean {
    return this.#sinceMs !== undefined;
  }

  /**
   * Call for each datagram read.
   * @returns true from when the queue has stood too long until it is drained
   */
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
