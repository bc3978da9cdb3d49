import type { Clock } from '@/common/base/clock';

const GUESSES_MAX = 20;
const WINDOW_MS = 60_000;
const ENTRIES_MAX = 10_000;

/**
 * Limits how many different unknown tokens an address may try per minute. Jobs are not affected: a
 * removed monitor's token counts once, and a token that has worked from the address always passes.
 */
export class GuessLimit {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #unknown = new Map<string, Set<string>>();
  readonly #accepted = new Set<string>();
  #sinceMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** Counts the token as unknown until it is accepted, so that parallel requests gain nothing. */
  admit(address: string, token: string): boolean {
    if (this.#accepted.has(`${address} ${token}`)) return true;
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#sinceMs >= WINDOW_MS) {
      this.#unknown.clear();
      this.#sinceMs = nowMs;
    }
    const tried = this.#unknown.get(address) ?? new Set();
    if (tried.has(token)) return true;
    if (tried.size >= GUESSES_MAX || this.#unknown.size >= ENTRIES_MAX) return false;
    this.#unknown.set(address, tried.add(token));
    return true;
  }

  accept(address: string, token: string): void {
    this.#unknown.get(address)?.delete(token);
    if (this.#accepted.size >= ENTRIES_MAX) this.#accepted.clear();
    this.#accepted.add(`${address} ${token}`);
  }
}
