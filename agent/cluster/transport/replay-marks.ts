import {
  closeSync,
  constants,
  fdatasync,
  mkdirSync,
  openSync,
  readFileSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { MARK_BYTES, ReplayMark } from './replay-mark';

/** Writes go to the page cache and survive a process crash. The fsync covers power failures. */
const SYNC_AFTER_MS = 5_000;

/**
 * Persists replay state in a 32-byte slot per sender, overwritten for each frame, so that captured
 * frames are rejected after a restart. Frames from the five seconds before a power failure may be
 * accepted once more.
 */
export class ReplayMarks {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #fd: number;
  #cancelSync: Cancel | undefined;
  #isFailing = false;
  readonly found: readonly (ReplayMark | undefined)[];

  constructor(path: string, clock: Clock, log: Log) {
    this.#clock = clock;
    this.#log = log;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    const flags = constants.O_RDWR | constants.O_CREAT | (constants.O_NOFOLLOW ?? 0);
    this.#fd = openSync(path, flags, 0o600);
    this.found = marksIn(readFileSync(this.#fd));
  }

  /** A failed write only loses replay protection across the next restart. */
  write(place: number, mark: ReplayMark): void {
    try {
      writeSync(this.#fd, mark.bytes, 0, MARK_BYTES, place * MARK_BYTES);
      this.#isFailing = false;
      this.#cancelSync ??= this.#clock.after(SYNC_AFTER_MS, () => this.#sync());
    } catch (error) {
      if (!this.#isFailing) {
        this.#log.warn('failed to write replay marks', { reason: messageOf(error) });
      }
      this.#isFailing = true;
    }
  }

  close(): void {
    this.#cancelSync?.();
    closeSync(this.#fd);
  }

  #sync(): void {
    this.#cancelSync = undefined;
    fdatasync(this.#fd, (error) => {
      if (error !== null) this.#log.debug('failed to sync replay marks', { reason: error.message });
    });
  }
}

function marksIn(bytes: Buffer): (ReplayMark | undefined)[] {
  const count = Math.floor(bytes.length / MARK_BYTES);
  return Array.from({ length: count }, (_, place) =>
    ReplayMark.read(bytes.subarray(place * MARK_BYTES, (place + 1) * MARK_BYTES)),
  );
}
