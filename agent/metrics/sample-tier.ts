import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { ChunkError } from '@/common/metrics/series/bit-stream';
import { normalizeSamples, type Samples } from '@/common/metrics/series/samples';
import { hasErrno } from '@/common/node/atomic-file';
import { ChunkFile } from './chunk-file';
import { columnsOf, countSlots } from './frame-record';
import { SampleJournal } from './sample-journal';
import { SampleParts } from './sample-parts';
import { type SeriesVisitor, writeChunks } from './seal-journal';

export interface TierOptions {
  readonly directory: string;
  /** A journal is compressed when the wall clock enters the next period of this length. */
  readonly fileMs: number;
  /** A journal is also compressed when it reaches this size. */
  readonly journalBytes: number;
  /** How much time the kept files cover. */
  readonly keepMs: number;
  readonly log: Log;
  /** Visits a journal's contents before it is removed, possibly more than once. */
  readonly onSeal?: () => { readonly visit: SeriesVisitor; readonly done: () => void };
}

interface Sealed {
  readonly sequence: number;
  readonly file: ChunkFile;
}

/** A file counts as at least this share of its period, however often the clock jumps. */
const COVERED_SHARE_MIN = 1 / 60;

const NAME = /^(\d{8})(?:-(\d{1,12}))?\.(chunks|journal)$/;

/**
 * A sequence of sample files: an active journal, and chunk files for completed periods. Retention
 * keeps the newest files that together cover `keepMs` and ignores the current time, so a clock that
 * jumps years ahead deletes nothing.
 */
export class SampleTier {
  readonly #options: TierOptions;
  readonly #sealed: Sealed[] = [];
  /** Journals awaiting compression, oldest first. */
  readonly #closed: SampleJournal[] = [];
  #open: SampleJournal | undefined;
  #sequence = 0;
  #sealing: Promise<void> | undefined;

  /**
   * Resumes from the files of earlier runs.
   * @throws {Error} if the directory is unusable
   */
  constructor(options: TierOptions) {
    this.#options = options;
    mkdirSync(options.directory, { recursive: true, mode: 0o700 });
    for (const name of readdirSync(options.directory).sort()) this.#take(name);
    this.#open = this.#closed.pop();
    for (const journal of this.#closed) journal.close();
  }

  get bytes(): number {
    const files = [...this.#journals(), ...this.#sealed.map(({ file }) => file)];
    return files.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * @param wallMs the current time, regardless of sample timestamps
   * @throws {Error} if the write fails
   */
  append(wallMs: number, record: Uint8Array): void {
    const turn = Math.max(0, Math.floor(wallMs / this.#options.fileMs));
    const open = this.#open;
    if (open !== undefined && (open.turn !== turn || open.bytes > this.#options.journalBytes)) {
      this.#open = undefined;
      open.close();
      this.#closed.push(open);
    }
    if (this.#closed.length > 0) void this.seal();
    this.#open ??= this.#begin(turn);
    this.#open.append(record);
  }

  /** Sorted, deduplicated samples with `fromMs <= time < toMs`. Empty series are omitted. */
  async read(
    slots: ReadonlySet<number>,
    fromMs: number,
    toMs: number,
  ): Promise<Map<number, Samples>> {
    // Read journals first, so that one compressed in the meantime is found among the chunk files.
    const recent: (readonly [number, Samples])[] = [];
    for (const journal of this.#journals()) {
      const { frames } = await journal.frames();
      const wanted = [...countSlots(frames)].filter(([slot]) => slots.has(slot));
      recent.push(...columnsOf(frames, new Map(wanted)));
    }
    const parts = await this.#sealedParts(slots, fromMs, toMs);
    for (const [slot, samples] of recent) parts.add(slot, normalizeSamples(samples));
    return parts.joined();
  }

  /** Like `read`, but only from compressed files. */
  async readSealed(
    slots: ReadonlySet<number>,
    fromMs: number,
    toMs: number,
  ): Promise<Map<number, Samples>> {
    return (await this.#sealedParts(slots, fromMs, toMs)).joined();
  }

  /** Whether any compressed file overlaps this range. */
  hasSealed(fromMs: number, toMs: number): boolean {
    return this.#sealed.some(({ file: { span } }) => span.toMs >= fromMs && span.fromMs < toMs);
  }

  /** Compresses closed journals. Resolves on completion or a disk error. */
  seal(): Promise<void> {
    this.#sealing ??= this.#sealAll().finally(() => {
      this.#sealing = undefined;
    });
    return this.#sealing;
  }

  /** @returns false if only the newest file remains */
  evictOldest(): boolean {
    const oldest = this.#sealed.shift();
    if (oldest !== undefined) {
      rmSync(oldest.file.path, { force: true });
      return true;
    }
    const journal = this.#closed.shift();
    journal?.remove();
    return journal !== undefined;
  }

  async close(): Promise<void> {
    await this.#sealing;
    this.#open?.close();
  }

  #journals(): SampleJournal[] {
    return this.#open === undefined ? [...this.#closed] : [...this.#closed, this.#open];
  }

  async #sealedParts(slots: ReadonlySet<number>, fromMs: number, toMs: number) {
    const parts = new SampleParts(fromMs, toMs);
    for (const { file } of [...this.#sealed]) {
      if (file.span.toMs < fromMs || file.span.fromMs >= toMs) continue;
      try {
        const damaged = await file.read(slots, (slot, samples) => parts.add(slot, samples));
        if (damaged > 0) this.#warn('skipping damaged samples', file.path, { damaged });
      } catch (error) {
        // The file was evicted in the meantime.
        if (!hasErrno(error, 'ENOENT')) throw error;
      }
    }
    return parts;
  }

  async #sealAll(): Promise<void> {
    for (let next = this.#closed[0]; next !== undefined; next = this.#closed[0]) {
      try {
        await this.#sealOne(next);
      } catch (error) {
        this.#warn('failed to compress samples', next.path, { reason: messageOf(error) });
        return;
      }
      if (this.#closed[0] === next) this.#closed.shift();
      next.remove();
    }
    this.#giveUpOld();
  }

  async #sealOne(journal: SampleJournal): Promise<void> {
    const { frames, damagedBytes } = await journal.frames();
    if (damagedBytes > 0) {
      this.#warn('skipping damaged samples', journal.path, { bytes: damagedBytes });
    }
    const pending = this.#options.onSeal?.();
    const path = join(this.#options.directory, `${nameOf(journal.sequence)}.chunks`);
    const file = await writeChunks(path, frames, pending?.visit);
    pending?.done();
    if (file === undefined) return;
    const { sequence } = journal;
    const known = this.#sealed.findIndex((sealed) => sealed.sequence === sequence);
    if (known >= 0) this.#sealed.splice(known, 1);
    this.#sealed.push({ sequence, file });
  }

  #giveUpOld(): void {
    const { fileMs, keepMs } = this.#options;
    let coveredMs = 0;
    let kept = 0;
    for (const { file } of this.#sealed.toReversed()) {
      if (coveredMs > keepMs) break;
      const { fromMs, toMs } = file.span;
      coveredMs += Math.min(fileMs, Math.max(fileMs * COVERED_SHARE_MIN, toMs - fromMs));
      kept += 1;
    }
    for (let over = this.#sealed.length - kept; over > 0; over--) this.evictOldest();
  }

  #begin(turn: number): SampleJournal {
    const sequence = this.#sequence + 1;
    const path = join(this.#options.directory, `${nameOf(sequence)}-${turn}.journal`);
    const journal = new SampleJournal(path, sequence, turn);
    this.#sequence = sequence;
    return journal;
  }

  /** Loads a file of an earlier run. Call in name order, which is creation order. */
  #take(name: string): void {
    const path = join(this.#options.directory, name);
    const [, number, turn, kind] = NAME.exec(name) ?? [];
    if (number === undefined) {
      if (name.endsWith('.chunks.new')) rmSync(path, { force: true });
      return;
    }
    const sequence = Number(number);
    this.#sequence = Math.max(this.#sequence, sequence);
    if (kind === 'journal') {
      this.#closed.push(new SampleJournal(path, sequence, Number(turn)));
      return;
    }
    try {
      this.#sealed.push({ sequence, file: ChunkFile.open(path) });
    } catch (error) {
      if (!(error instanceof ChunkError)) throw error;
      this.#warn('removing a damaged sample file', path, { reason: messageOf(error) });
      rmSync(path, { force: true });
    }
  }

  #warn(message: string, path: string, fields: Record<string, unknown>): void {
    this.#options.log.warn(message, { path, ...fields });
  }
}

function nameOf(sequence: number): string {
  return String(sequence).padStart(8, '0');
}
