import { close, constants, fdatasync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { syncDirectory, truncateAppended, writeWhole } from '@/common/node/atomic-file';

/** Under a second, including the fsync. */
const SYNC_DELAY_MS = 750;
const SYNC_BYTES = 256 * 1024;

const datasync = promisify(fdatasync);
const closeFile = promisify(close);

/**
 * An append-only file. Appended data survives a process crash immediately, and a power failure
 * after a second, after 256 KiB, or at once if urgent. The fsync never blocks the event loop.
 */
export class DurableFile {
  readonly #fd: number;
  readonly #path: string;
  readonly #clock: Clock;
  readonly #log: Log;
  #length = 0;
  /** Total bytes appended, and how many of them no longer need an fsync. */
  #appendedBytes = 0;
  #settledBytes = 0;
  #named = false;
  #cancelSync: Cancel | undefined;
  #syncing: Promise<boolean> | undefined;
  #syncAgain = false;

  /** Creates the file, which must not exist. */
  constructor(path: string, clock: Clock, log: Log) {
    const { O_WRONLY, O_CREAT, O_EXCL, O_APPEND } = constants;
    this.#fd = openSync(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND, 0o600);
    this.#path = path;
    this.#clock = clock;
    this.#log = log;
  }

  get length(): number {
    return this.#length;
  }

  /** @throws {Error} if the write fails; the file is then unchanged */
  append(bytes: Uint8Array, urgent: boolean): void {
    try {
      writeWhole(this.#fd, bytes);
    } catch (error) {
      truncateAppended(this.#fd, this.#path, this.#length);
      throw error;
    }
    this.#length += bytes.length;
    this.#appendedBytes += bytes.length;
    if (urgent || this.#appendedBytes - this.#settledBytes >= SYNC_BYTES) this.#syncAtOnce();
    else this.#cancelSync ??= this.#clock.after(SYNC_DELAY_MS, () => this.#syncAtOnce());
  }

  /** Empties the file. Unsynced data then causes no disk I/O. */
  truncate(): void {
    truncateAppended(this.#fd, this.#path, 0);
    this.#length = 0;
    this.#settledBytes = this.#appendedBytes;
    this.#disarm();
  }

  /** Resolves when all appended data is synced or the sync has failed. */
  async flush(): Promise<void> {
    this.#disarm();
    while (this.#syncing !== undefined || this.#settledBytes < this.#appendedBytes) {
      const synced = await this.#sync();
      if (!synced) return;
    }
  }

  async close(): Promise<void> {
    await this.flush();
    await closeFile(this.#fd);
  }

  #disarm(): void {
    this.#cancelSync?.();
    this.#cancelSync = undefined;
  }

  #syncAtOnce(): void {
    this.#disarm();
    if (this.#syncing === undefined) void this.#sync();
    else this.#syncAgain = true;
  }

  #sync(): Promise<boolean> {
    this.#syncing ??= this.#syncNow().finally(() => {
      this.#syncing = undefined;
      if (this.#syncAgain) void this.#sync();
    });
    return this.#syncing;
  }

  async #syncNow(): Promise<boolean> {
    this.#syncAgain = false;
    const appendedBytes = this.#appendedBytes;
    try {
      await datasync(this.#fd);
      if (!this.#named) await syncDirectory(dirname(this.#path));
      this.#named = true;
      this.#settledBytes = Math.max(this.#settledBytes, appendedBytes);
      return true;
    } catch (error) {
      this.#log.warn('failed to sync the outbox', { path: this.#path, reason: messageOf(error) });
      return false;
    }
  }
}
