import { statfs } from 'node:fs/promises';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';

export interface FreeSpaceOptions {
  readonly directory: string;
  readonly floorBytes: number;
  readonly clock: Clock;
  readonly log: Log;
  /** Called after each reading at or above the minimum. */
  readonly onSpace?: () => void;
  /** Called after each reading that finds almost no free space. */
  readonly onNothing?: () => void;
  readonly readFreeBytes?: (directory: string) => Promise<number>;
}

/**
 * Monitors free space so that bulk writers stop early. On a full disk, a PostgreSQL checkpoint can
 * hang forever.
 */
export class FreeSpace {
  /** Null until first read, and while it cannot be read. */
  bytes: number | null = null;
  /** Whether free space is below the minimum. */
  full = false;

  readonly #options: FreeSpaceOptions;
  readonly #job: Job;

  constructor(options: FreeSpaceOptions) {
    this.#options = options;
    this.#job = new Job({ clock: options.clock, pauseMs: PERIOD_MS, run: () => this.#read() });
  }

  /** Reads once, then every `PERIOD_MS` until stopped. */
  start(): Promise<void> {
    return this.#job.wake();
  }

  stop(): void {
    void this.#job.stop();
  }

  async #read(): Promise<void> {
    const { directory, floorBytes, log, readFreeBytes = freeBytes } = this.#options;
    try {
      this.bytes = await readFreeBytes(directory);
    } catch (error) {
      this.bytes = null;
      return log.debug('free space unknown', { directory, reason: messageOf(error) });
    }
    const full = this.bytes < floorBytes * (this.full ? RESUME_FACTOR : 1);
    if (!full) this.#options.onSpace?.();
    if (this.bytes < NOTHING_BYTES) this.#options.onNothing?.();
    if (full === this.full) return;
    this.full = full;
    const fields = { directory, freeBytes: this.bytes, floorBytes };
    if (full) log.warn('disk nearly full, rejecting new samples', fields);
    else log.info('disk space recovered', fields);
  }
}

/** Free space excluding the blocks reserved for root. */
async function freeBytes(directory: string): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize;
}

/** The queued reports must not fill the disk again at once. */
const RESUME_FACTOR = 9 / 8;
const PERIOD_MS = 10_000;
/** Below this, the next WAL segment cannot be written. */
const NOTHING_BYTES = 16 * 1024 * 1024;
