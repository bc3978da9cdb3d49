import {
  closeSync,
  constants,
  existsSync,
  fdatasyncSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { parseJson } from '@/common/base/json';
import { hasErrno, truncateAppended, writeFileAtomic, writeWhole } from '@/common/node/atomic-file';
import type { SignedEntry } from './kv-entry';

/** Obsolete entries may take this much space, plus the size of the live entries. */
const SLACK_BYTES = 1_048_576;

/** One zone's store on disk, with one entry per line. The last entry of a key wins. */
export class KvFile {
  readonly #path: string;
  /** Exists beside a file that has never had all of its zone's entries. */
  readonly #partialPath: string;
  #bytes = 0;
  /** The size after the last compaction. */
  #bytesThen = 0;

  constructor(path: string) {
    this.#path = path;
    this.#partialPath = `${path}.partial`;
  }

  get isComplete(): boolean {
    return existsSync(this.#path) && !existsSync(this.#partialPath);
  }

  /** @throws {Error} if the write fails */
  markComplete(): void {
    this.append([], true);
    rmSync(this.#partialPath, { force: true });
  }

  /** Unvalidated lines, oldest first. A line torn by a power failure is undefined. */
  read(): readonly unknown[] {
    try {
      const text = readFileSync(this.#path, 'utf8');
      this.#bytes = Buffer.byteLength(text);
      return text.split('\n').filter(Boolean).map(parseJson);
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) return [];
      throw error;
    }
  }

  /**
   * Survives a process crash, and a power failure if `isSynced`.
   * @throws {Error} if the write fails; the file is then unchanged
   */
  append(entries: readonly SignedEntry[], isSynced: boolean): void {
    const { O_WRONLY, O_CREAT, O_APPEND, O_NOFOLLOW = 0 } = constants;
    mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
    if (!existsSync(this.#path)) writeFileAtomic(this.#partialPath, '');
    const fd = openSync(this.#path, O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW, 0o600);
    const before = fstatSync(fd).size;
    try {
      writeWhole(fd, linesOf(entries));
      if (isSynced) fdatasyncSync(fd);
      this.#bytes = fstatSync(fd).size;
    } catch (error) {
      truncateAppended(fd, this.#path, before);
      throw error;
    } finally {
      closeSync(fd);
    }
  }

  /**
   * Compacts the file if most of it is obsolete.
   * @param all the live entries
   */
  compact(all: () => readonly SignedEntry[]): void {
    if (this.#bytes <= 2 * this.#bytesThen + SLACK_BYTES) return;
    const lines = linesOf(all());
    writeFileAtomic(this.#path, lines);
    this.#bytes = lines.length;
    this.#bytesThen = lines.length;
  }
}

/** Each line starts with a newline, which isolates a preceding torn write. */
function linesOf(entries: readonly SignedEntry[]): Buffer {
  return Buffer.from(entries.map((entry) => `\n${JSON.stringify(entry)}`).join(''));
}
