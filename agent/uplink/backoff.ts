import type { Random } from '@/common/base/random';
import { RECONNECT_MS_MAX } from '@/common/fleet/node';

const FIRST_MS = 500;
const BASE_MS = 1_000;
const REFUSED_MS_MIN = 5_000;
const REFUSED_MS_MAX = 15_000;
const GOOD_AFTER_MS = 30_000;
const ASKED_JITTER_MS = 250;

/**
 * How long to wait before the next connection, so that a fleet that lost its server does not come
 * back in one moment: full jitter over as long as the agent has waited so far, 1 to 60 s, the first
 * retry within half a second. So an agent is back within twice the time that its server was away.
 * Time that a connection was good is taken off again.
 * A refusal can be cured by somebody at any moment, so its waits end at 5–15 s. A server that is
 * alive and says when it has time is taken at its word, and a little later.
 * @see https://aws.amazon.com/blogs/architecture/exponential-backoff-and-jitter/
 */
export class Backoff {
  readonly #random: Random;
  #waitedMs = 0;
  #refusals = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * @param connectedMs how long the connection that just ended was good; 0 for none
   * @param retryAfterMs what the server asked for
   */
  nextDelayMs(refused: boolean, connectedMs: number, retryAfterMs?: number): number {
    if (retryAfterMs !== undefined) return retryAfterMs + this.#random.next() * ASKED_JITTER_MS;
    if (connectedMs >= GOOD_AFTER_MS) this.#refusals = 0;
    this.#waitedMs = Math.max(0, this.#waitedMs - connectedMs);
    const delayMs = refused ? this.#afterRefusalMs() : this.#afterFailureMs();
    this.#waitedMs += delayMs;
    return delayMs;
  }

  #afterFailureMs(): number {
    if (this.#waitedMs === 0) return this.#random.next() * FIRST_MS;
    const spreadMs = Math.min(RECONNECT_MS_MAX, Math.max(BASE_MS, this.#waitedMs));
    return this.#random.next() * spreadMs;
  }

  #afterRefusalMs(): number {
    const growingMs = FIRST_MS * 2 ** this.#refusals;
    this.#refusals += 1;
    if (growingMs < REFUSED_MS_MIN) return growingMs;
    return REFUSED_MS_MIN + this.#random.next() * (REFUSED_MS_MAX - REFUSED_MS_MIN);
  }
}
