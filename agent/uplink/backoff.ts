import type { Random } from '@/common/base/random';
import { RECONNECT_MS_MAX } from '@/common/fleet/node';

const FIRST_MS = 500;
const BASE_MS = 1_000;
const REFUSED_MS_MIN = 5_000;
const REFUSED_MS_MAX = 15_000;
const GOOD_AFTER_MS = 30_000;
const ASKED_JITTER_MS = 250;

/**
 * Reconnection backoff with full jitter over the time waited so far: 1 to 60 s, and under 0.5 s at
 * first. An agent returns within twice the outage's length. Healthy connection time reduces the
 * backoff. Rejections can be fixed at any time, so they wait at most 5–15 s. A server's retry time
 * is honoured, with jitter.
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
   * @param connectedMs how long the last connection was healthy; 0 if there was none
   * @param retryAfterMs the delay requested by the server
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
