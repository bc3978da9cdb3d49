import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { hasErrno, truncateAppended, unlinkIfThere, writeWhole } from '@/common/node/atomic-file';
import type { SampleFrame } from '@/common/protocol/report';
import { framesIn } from './frame-record';

/** Samples in arrival order. Appended data survives a process crash. */
export class SampleJournal {
  readonly path: string;
  readonly sequence: number;
  /** The wall-clock period in which it was started. */
  readonly turn: number;
  #fd: number | undefined;
  #bytes: number;

  /**
   * Creates or reopens the file.
   * @throws {Error} on a disk error
   */
  constructor(path: string, sequence: number, turn: number) {
    const { O_WRONLY, O_CREAT, O_APPEND } = constants;
    this.#fd = openSync(path, O_WRONLY | O_CREAT | O_APPEND, 0o600);
    this.#bytes = fstatSync(this.#fd).size;
    this.path = path;
    this.sequence = sequence;
    this.turn = turn;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** @throws {Error} if the write fails; the journal is then unchanged */
  append(record: Uint8Array): void {
    if (this.#fd === undefined) throw new Error(`${this.path} is closed`);
    try {
      writeWhole(this.#fd, record);
    } catch (error) {
      truncateAppended(this.#fd, this.path, this.#bytes);
      throw error;
    }
    this.#bytes += record.length;
  }

  /** Empty if the file has been removed. */
  async frames(): Promise<{ frames: SampleFrame[]; damagedBytes: number }> {
    try {
      return framesIn(await readFile(this.path));
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) return { frames: [], damagedBytes: 0 };
      throw error;
    }
  }

  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  remove(): void {
    this.close();
    unlinkIfThere(this.path);
  }
}
