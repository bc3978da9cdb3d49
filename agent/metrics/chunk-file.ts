import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { ChunkError } from '@/common/metrics/series/bit-stream';
import { decodeChunk } from '@/common/metrics/series/chunk-codec';
import type { Samples } from '@/common/metrics/series/samples';

/**
 * A file of compressed samples, written once:
 *
 *     chunks       each with a checksum; see common/metrics/series/chunk-codec.ts
 *     index        the series, offset and length of each chunk, in ascending series order
 *     footer       magic, CRC-32 of the index and the following fields, chunk count, index offset,
 *                  times of the first and last sample
 */

const MAGIC = Buffer.from('OBC1');
const FOOT_BYTES = 32;
const CHECKED_AT = 8;
const ENTRY_BYTES = 12;

/** Chunks within this range are fetched in one read. */
const PIECE_BYTES_MAX = 262_144;

export interface ChunkEntry {
  readonly slot: number;
  readonly start: number;
  readonly length: number;
}

export interface ChunkFileSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The trailer after the chunks. */
export function endOf(entries: readonly ChunkEntry[], { fromMs, toMs }: ChunkFileSpan): Buffer {
  const indexBytes = entries.length * ENTRY_BYTES;
  const end = Buffer.alloc(indexBytes + FOOT_BYTES);
  for (const [place, { slot, start, length }] of entries.entries()) {
    end.writeUInt32LE(slot, place * ENTRY_BYTES);
    end.writeUInt32LE(start, place * ENTRY_BYTES + 4);
    end.writeUInt32LE(length, place * ENTRY_BYTES + 8);
  }
  const last = entries.at(-1);
  MAGIC.copy(end, indexBytes);
  end.writeUInt32LE(entries.length, indexBytes + 8);
  end.writeUInt32LE(last === undefined ? 0 : last.start + last.length, indexBytes + 12);
  end.writeDoubleLE(fromMs, indexBytes + 16);
  end.writeDoubleLE(toMs, indexBytes + 24);
  end.writeUInt32LE(checksumOf(end), indexBytes + 4);
  return end;
}

/** Covers the index and footer, except the magic number and checksum. */
function checksumOf(end: Buffer): number {
  const foot = end.length - FOOT_BYTES;
  return crc32(end.subarray(foot + CHECKED_AT), crc32(end.subarray(0, foot)));
}

/** A complete chunk file. */
export class ChunkFile {
  readonly path: string;
  readonly bytes: number;
  readonly span: ChunkFileSpan;

  private constructor(path: string, bytes: number, span: ChunkFileSpan) {
    this.path = path;
    this.bytes = bytes;
    this.span = span;
  }

  /** @throws {ChunkError} if the file is truncated or not a chunk file */
  static open(path: string): ChunkFile {
    const fd = openSync(path, 'r');
    try {
      const { size } = fstatSync(fd);
      const foot = Buffer.alloc(FOOT_BYTES);
      readSync(fd, foot, 0, FOOT_BYTES, Math.max(0, size - FOOT_BYTES));
      const indexStart = startOfIndex(foot, size);
      const end = Buffer.alloc(size - indexStart);
      readSync(fd, end, 0, end.length, indexStart);
      if (checksumOf(end) !== foot.readUInt32LE(4)) throw new ChunkError('its index is damaged');
      return new ChunkFile(path, size, {
        fromMs: foot.readDoubleLE(16),
        toMs: foot.readDoubleLE(24),
      });
    } finally {
      closeSync(fd);
    }
  }

  /**
   * Visits the samples of the given series, in time order within each chunk.
   * @returns the number of damaged chunks skipped
   */
  async read(
    slots: ReadonlySet<number>,
    take: (slot: number, samples: Samples) => void,
  ): Promise<number> {
    const handle = await open(this.path);
    try {
      const wanted = (await this.#index(handle)).filter(({ slot }) => slots.has(slot));
      let damaged = 0;
      for (const piece of piecesOf(wanted)) {
        const start = piece[0]?.start ?? 0;
        const last = piece.at(-1) as ChunkEntry;
        const bytes = await readAt(handle, start, last.start + last.length - start);
        for (const entry of piece) {
          const samples = decoded(
            bytes.subarray(entry.start - start, entry.start - start + entry.length),
          );
          if (samples === undefined) damaged += 1;
          else take(entry.slot, samples);
        }
      }
      return damaged;
    } finally {
      await handle.close();
    }
  }

  async #index(handle: FileHandle): Promise<ChunkEntry[]> {
    const foot = await readAt(handle, this.bytes - FOOT_BYTES, FOOT_BYTES);
    const index = await readAt(handle, foot.readUInt32LE(12), foot.readUInt32LE(8) * ENTRY_BYTES);
    return Array.from({ length: index.length / ENTRY_BYTES }, (_, place) => ({
      slot: index.readUInt32LE(place * ENTRY_BYTES),
      start: index.readUInt32LE(place * ENTRY_BYTES + 4),
      length: index.readUInt32LE(place * ENTRY_BYTES + 8),
    }));
  }
}

function startOfIndex(foot: Buffer, size: number): number {
  const start = foot.readUInt32LE(12);
  const isWhole =
    size >= FOOT_BYTES &&
    foot.compare(MAGIC, 0, 4, 0, 4) === 0 &&
    start + foot.readUInt32LE(8) * ENTRY_BYTES + FOOT_BYTES === size;
  if (isWhole) return start;
  throw new ChunkError('truncated or not a chunk file');
}

function* piecesOf(entries: readonly ChunkEntry[]): Generator<ChunkEntry[]> {
  let piece: ChunkEntry[] = [];
  for (const entry of entries) {
    const start = piece[0]?.start ?? entry.start;
    if (piece.length > 0 && entry.start + entry.length - start > PIECE_BYTES_MAX) {
      yield piece;
      piece = [];
    }
    piece.push(entry);
  }
  if (piece.length > 0) yield piece;
}

async function readAt(handle: FileHandle, start: number, length: number): Promise<Buffer> {
  const buffer = Buffer.alloc(length);
  const { bytesRead } = await handle.read(buffer, 0, length, start);
  return buffer.subarray(0, bytesRead);
}

function decoded(bytes: Buffer): Samples | undefined {
  try {
    return decodeChunk(bytes);
  } catch (error) {
    if (error instanceof ChunkError) return undefined;
    throw error;
  }
}
