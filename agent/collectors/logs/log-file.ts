import { createHash } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { z } from 'zod';
import { hasErrno } from '@/common/node/atomic-file';
import { HostFileError } from '../host';
import { LINE_BYTES_MAX, LineSplitter, type LogReading, type OnLine } from './log-reading';

export const filePosition = z.object({
  inode: z.number(),
  modifiedMs: z.number(),
  offset: z.number(),
  /** A hash of the bytes before the offset, which identifies a copy and reveals truncation. */
  mark: z.string(),
});

export type FilePosition = z.output<typeof filePosition>;

export interface FileReadOptions {
  /** Older unread bytes are skipped and counted. */
  readonly backlogBytesMax: number;
  readonly onLine: OnLine;
  /** Updated with what could not be read. */
  readonly reading: LogReading;
}

const MARK_BYTES = 1_024;
const CHUNK_BYTES = 65_536;

/** An open log file, up to the size that it had when opened. */
export class LogFile implements AsyncDisposable {
  readonly stats: Stats;
  readonly #handle: FileHandle;

  private constructor(handle: FileHandle, stats: Stats) {
    this.#handle = handle;
    this.stats = stats;
  }

  /**
   * Links are refused: whoever writes a log directory could point one at any file.
   * @returns `undefined` if the file does not exist
   */
  static async open(path: string): Promise<LogFile | undefined> {
    let handle: FileHandle | undefined;
    try {
      handle = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
      const stats = await handle.stat();
      if (!stats.isFile()) throw new Error('it is not a regular file');
      return new LogFile(handle, stats);
    } catch (error) {
      await handle?.close();
      if (hasErrno(error, 'ENOENT')) return undefined;
      const cause = hasErrno(error, 'ELOOP') ? 'it is a symbolic link; use its target' : error;
      throw new HostFileError(path, { cause });
    }
  }

  async positionAt(offset: number): Promise<FilePosition> {
    const bytes = await this.#bytes(Math.max(0, offset - MARK_BYTES), offset);
    const mark = createHash('sha256').update(bytes).digest('base64');
    return { inode: this.stats.ino, modifiedMs: this.stats.mtimeMs, offset, mark };
  }

  /** Whether it has the content that was read up to this position. */
  async contains({ offset, mark }: FilePosition): Promise<boolean> {
    return this.stats.size >= offset && (await this.positionAt(offset)).mark === mark;
  }

  /** Reads complete lines, and returns the position after the last one. */
  async read(
    from: number,
    { backlogBytesMax, onLine, reading }: FileReadOptions,
  ): Promise<FilePosition> {
    const { size } = this.stats;
    const start = await this.#afterHole(from);
    let offset = Math.max(start, size - backlogBytesMax);
    let isFragment = offset > start;
    reading.gaps += Number(isFragment);
    reading.skippedBytes += offset - start;
    const splitter = new LineSplitter(LINE_BYTES_MAX);
    for (let at = offset; at < size && !reading.isBehind; at += CHUNK_BYTES) {
      const chunk = await this.#bytes(at, Math.min(size, at + CHUNK_BYTES));
      for (const { text, sizeBytes } of splitter.lines(chunk)) {
        offset += sizeBytes;
        reading.longLines += Number(sizeBytes > LINE_BYTES_MAX + 1);
        reading.isBehind = !isFragment && !onLine(text) && offset < size;
        isFragment = false;
        if (reading.isBehind) break;
      }
    }
    return this.positionAt(offset);
  }

  /** After copytruncate, a writer without O_APPEND leaves zeros up to its old offset. */
  async #afterHole(from: number): Promise<number> {
    const isZero = async (at: number): Promise<boolean> => (await this.#bytes(at, at + 1))[0] === 0;
    if (from > 0 || !(await isZero(0))) return from;
    let [low, high] = [0, this.stats.size];
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (await isZero(middle)) low = middle;
      else high = middle;
    }
    return high;
  }

  async #bytes(start: number, end: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(end - start);
    const { bytesRead } = await this.#handle.read(buffer, 0, buffer.length, start);
    return buffer.subarray(0, bytesRead);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#handle.close();
  }
}
