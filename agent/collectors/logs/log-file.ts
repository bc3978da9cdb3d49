import { createHash } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { PrivateFileError } from '@/common/expression/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { HostFileError } from '../host';
import { decompress } from './decompress';
import { isCompressed } from './log-names';
import type { CompleteRead } from './log-reading';

export interface FilePosition {
  /** In the uncompressed content. */
  readonly offset: number;
  /** A hash of the bytes before the offset, which identifies a copy and reveals truncation. */
  readonly mark: string;
}

export const MARK_BYTES = 1_024;
const CHUNK_BYTES = 65_536;
/** No encoding has this many zeros in a row. */
const ZEROS = 8;

/** @param before the bytes that end at the offset; at least `MARK_BYTES`, or all */
export function positionOf(offset: number, before: Buffer): FilePosition {
  const mark = createHash('sha256').update(before.subarray(-MARK_BYTES)).digest('base64');
  return { offset, mark };
}

/** An open log file or archive, up to the size that it had when opened. */
export class LogFile implements AsyncDisposable {
  readonly path: string;
  readonly stats: Stats;
  readonly #handle: FileHandle;
  /** Set for a compressed file. */
  readonly #archive: CompleteRead | undefined;

  private constructor(path: string, handle: FileHandle, stats: Stats, complete?: CompleteRead) {
    this.path = path;
    this.stats = stats;
    this.#handle = handle;
    this.#archive = isCompressed(path) ? complete : undefined;
  }

  /**
   * Links are refused: whoever writes a log directory could point one at any file.
   * @returns `undefined` if the file does not exist
   */
  static async open(path: string, complete?: CompleteRead): Promise<LogFile | undefined> {
    let handle: FileHandle | undefined;
    try {
      handle = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
      const stats = await handle.stat();
      if (!stats.isFile()) throw new Error('it is not a regular file');
      await complete?.guard?.(handle, path, CHUNK_BYTES);
      return new LogFile(path, handle, stats, complete);
    } catch (error) {
      await handle?.close();
      if (hasErrno(error, 'ENOENT')) return undefined;
      if (error instanceof PrivateFileError) throw error;
      const cause = hasErrno(error, 'ELOOP') ? 'it is a symbolic link; use its target' : error;
      throw new HostFileError(path, { cause });
    }
  }

  /** Whether it has the content that was read up to this position. */
  async contains({ offset, mark }: FilePosition): Promise<boolean> {
    const found = await this.positionAt(offset);
    return found.offset === offset && found.mark === mark;
  }

  /** The position at an offset, or at the end if that comes first. */
  async positionAt(offset: number): Promise<FilePosition> {
    if (this.#archive === undefined) {
      const end = Math.min(offset, this.stats.size);
      return positionOf(end, await this.bytes(Math.max(0, end - MARK_BYTES), end));
    }
    let [end, before] = [0, Buffer.alloc(0)];
    for await (const chunk of this.chunks(0, offset)) {
      end += chunk.length;
      before = Buffer.concat([before.subarray(-MARK_BYTES), chunk.subarray(-MARK_BYTES)]);
    }
    return positionOf(end, before);
  }

  /** Where the content starts. After copytruncate, a writer without O_APPEND leaves zeros first. */
  async start(): Promise<number> {
    if (this.#archive !== undefined || !(await this.#isZero(0))) return 0;
    const start = await this.#boundary(true);
    return start - (start % 2);
  }

  /** Where the content ends. A memory-mapped log is padded with zeros. */
  async end(): Promise<number> {
    if (this.#archive !== undefined) return Number.POSITIVE_INFINITY;
    const { size } = this.stats;
    if (size < ZEROS || !(await this.#isZero(size - ZEROS))) return size;
    const end = (await this.#isZero(0)) ? 0 : await this.#boundary(false);
    // The last character of UTF-16LE ends with a zero.
    return end + Number(end >= 2 && (await this.bytes(end - 2, end - 1))[0] === 0);
  }

  async *chunks(from: number, to: number): AsyncGenerator<Buffer> {
    if (this.#archive === undefined) return yield* this.#raw(from, to);
    let at = 0;
    const raw = (start: number) => this.#raw(start, this.stats.size);
    for await (const chunk of decompress(this.#handle, raw, this.#archive)) {
      if (at + chunk.length > from)
        yield chunk.subarray(Math.max(0, from - at), Math.min(chunk.length, to - at));
      at += chunk.length;
      if (at >= to) return;
    }
  }

  /** The file's own bytes, without decompression. */
  async bytes(start: number, end: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(end - start);
    const { bytesRead } = await this.#handle.read(buffer, 0, buffer.length, start);
    return buffer.subarray(0, bytesRead);
  }

  async *#raw(from: number, to: number): AsyncGenerator<Buffer> {
    for (let at = from; at < to; at += CHUNK_BYTES) {
      const end = Math.min(to, at + CHUNK_BYTES);
      const chunk = await this.bytes(at, end);
      yield chunk;
      // It was truncated meanwhile.
      if (chunk.length < end - at) return;
    }
  }

  async #isZero(at: number): Promise<boolean> {
    return (await this.bytes(at, at + ZEROS)).equals(Buffer.alloc(ZEROS));
  }

  /** The first offset at which the zeros start or have ended. */
  async #boundary(startsWithZeros: boolean): Promise<number> {
    let [low, high] = [0, this.stats.size - ZEROS + Number(startsWithZeros)];
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if ((await this.#isZero(middle)) === startsWithZeros) low = middle;
      else high = middle;
    }
    return startsWithZeros ? low + ZEROS : high;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#handle.close();
  }
}
