import type { Report } from '@/common/protocol/report';

const TRIES_MAX = 3;

/**
 * Defers a report that repeatedly causes a server error or a disconnect, so that it does not block
 * later ones.
 */
export class RepeatGuard {
  #key = '';
  #tries = 0;

  mayTry({ epoch, sequence }: Report): boolean {
    const key = `${epoch} ${sequence}`;
    if (key !== this.#key) this.#tries = 0;
    this.#key = key;
    this.#tries += 1;
    return this.#tries <= TRIES_MAX;
  }

  /** Allows one more attempt for deferred reports. */
  allowOnce(): void {
    this.#tries = TRIES_MAX - 1;
  }

  /** Records that the last report caused no failure. */
  passed(): void {
    this.#tries = 0;
  }
}
