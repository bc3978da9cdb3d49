import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

/**
 * Orders the runs of one agent. Later runs have higher epochs, even if the wall clock goes back.
 */
export class BootEpoch {
  readonly #path: string;
  readonly #clock: Clock;
  #valueMs: number;

  /**
   * Chooses this run's epoch and persists it before any encryption, because two runs with the same
   * epoch would reuse nonces.
   */
  constructor(dataDirectory: string, clock: Clock) {
    const directory = join(dataDirectory, 'gossip');
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.#path = join(directory, 'boot-epoch');
    this.#clock = clock;
    this.#valueMs = this.#draw(readEpoch(this.#path));
  }

  get valueMs(): number {
    return this.#valueMs;
  }

  /** Call when another run with this key has the same epoch, or had a later one and has ended. */
  renew(aboveMs: number): void {
    this.#valueMs = this.#draw(Math.max(aboveMs, this.#valueMs));
  }

  #draw(aboveMs: number): number {
    const valueMs = Math.max(Math.floor(this.#clock.wallMs()), Math.floor(aboveMs) + 1);
    writeFileAtomic(this.#path, `${valueMs}\n`);
    return valueMs;
  }
}

/** Zero on the first run or for a damaged file. Ordering then relies on the wall clock alone. */
function readEpoch(path: string): number {
  try {
    const valueMs = Number(readFileSync(path, 'utf8').trim());
    return Number.isSafeInteger(valueMs) && valueMs > 0 ? valueMs : 0;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return 0;
    throw error;
  }
}
