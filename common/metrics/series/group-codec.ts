import { BitReader, BitWriter, ChunkError } from './bit-stream';
import {
  CHECKSUM_BYTES,
  CHUNK_SAMPLES_MAX,
  newColumns,
  verifyChecksum,
  withChecksum,
} from './chunk-codec';
import { decodeFloats, encodeFloats, isDecimalKind } from './float-column';
import { decodeIntegers, encodeIntegers } from './integer-column';
import type { Samples } from './samples';

/**
 * One hour of up to `GROUP` series with adjacent IDs. They usually share timestamps, which are
 * stored once.
 *
 *     version    1 byte
 *     lengths    1-byte count, then varint lengths of the times and of each series
 *     times      per distinct time column: length, integers; length 0 for a removed column
 *     values     per series: time column index, doubles
 *
 * The times and each series' values have separate checksums, which isolates a corrupt series.
 */

/**
 * Series whose IDs differ only in these low bits form a group. Larger groups would not fit a
 * database page.
 */
const GROUP_BITS = 4;
export const GROUP = 2 ** GROUP_BITS;

const VERSION = 1;

/** A group's encoded parts. */
export interface GroupParts {
  readonly times: Uint8Array;
  /** Per series; empty if it has no samples. */
  readonly values: readonly Uint8Array[];
}

/** The group that stores a series. */
export function groupOf(seriesId: number): number {
  return seriesId >>> GROUP_BITS;
}

/** A series' index within its group. */
export function indexInGroup(seriesId: number): number {
  return seriesId & (GROUP - 1);
}

export function joinGroup({ times, values }: GroupParts): Uint8Array {
  const parts = [times, ...values];
  const writer = new BitWriter();
  for (const { length } of parts) writer.writeVarint(length);
  const lengths = writer.finish();
  const bytes = new Uint8Array(2 + parts.reduce((sum, part) => sum + part.length, lengths.length));
  bytes.set([VERSION, lengths.length]);
  let end = 2;
  for (const part of [lengths, ...parts]) {
    bytes.set(part, end);
    end += part.length;
  }
  return bytes;
}

/**
 * Returns views into `bytes`.
 * @throws {ChunkError}
 */
export function splitGroup(bytes: Uint8Array): GroupParts {
  const [version, size = 0] = bytes;
  if (version !== VERSION) throw new ChunkError(`unsupported group version ${version}`);
  const reader = new BitReader(bytes.subarray(2, 2 + size));
  let end = 2 + size;
  const [times = bytes, ...values] = Array.from({ length: 1 + GROUP }, () => {
    const start = end;
    end += reader.readVarint();
    return bytes.subarray(start, end);
  });
  if (end !== bytes.length) throw new ChunkError('group length mismatch');
  return { times, values };
}

export function packTimes(columns: readonly Float64Array[]): Uint8Array {
  const writer = new BitWriter();
  writer.writeVarint(columns.length);
  for (const column of columns) {
    writer.writeVarint(column.length);
    if (column.length > 0) encodeIntegers(writer, column);
  }
  return withChecksum(writer.finish());
}

/**
 * Decodes a group's time columns.
 * @throws {ChunkError}
 */
export function unpackTimes(bytes: Uint8Array): Float64Array[] {
  const reader = new BitReader(verifyChecksum(bytes));
  const count = reader.readVarint();
  if (count > GROUP) throw new ChunkError(`invalid timestamp column count ${count}`);
  const columns: Float64Array[] = [];
  for (let index = 0; index < count; index++) {
    const length = reader.readVarint();
    if (length > CHUNK_SAMPLES_MAX) throw new ChunkError(`invalid timestamp count ${length}`);
    const column = new Float64Array(length);
    if (length > 0) decodeIntegers(reader, column);
    columns.push(column);
  }
  reader.end();
  return columns;
}

/** @param column index of the series' time column in the group */
export function packSeries(values: Float64Array, column: number): Uint8Array {
  const writer = new BitWriter(16 + values.length * 2);
  writer.write(column, GROUP_BITS);
  encodeFloats(writer, values);
  return withChecksum(writer.finish());
}

/** The time column given to `packSeries`. Readable even from a damaged series. */
export function columnOf(bytes: Uint8Array): number {
  return (bytes[0] as number) >>> (8 - GROUP_BITS);
}

/** Whether a series is stored as scaled integers, which are too small to be markers. */
export function isDecimalSeries(bytes: Uint8Array): boolean {
  return isDecimalKind((bytes[0] as number) & (0xff >>> GROUP_BITS));
}

/**
 * Decodes one series of a group.
 * @param roomFor allocates two columns of the given length
 * @param isVerified skips the checksum, for bytes in memory that were decoded before
 * @throws {ChunkError}
 */
export function unpackSeries(
  bytes: Uint8Array,
  columns: readonly Float64Array[],
  roomFor = newColumns,
  isVerified = false,
): Samples {
  if (!isVerified) verifyChecksum(bytes);
  const reader = new BitReader(bytes, bytes.length - CHECKSUM_BYTES);
  const times = columns[reader.read(GROUP_BITS)];
  if (times === undefined || times.length === 0) throw new ChunkError('missing timestamps');
  const samples = roomFor(times.length);
  samples.times.set(times);
  decodeFloats(reader, samples.values);
  reader.end();
  return samples;
}
