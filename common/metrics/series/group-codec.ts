import { BitReader, BitWriter, ChunkError } from './bit-stream';
import { CHUNK_SAMPLES_MAX, newColumns, sealed, unsealed } from './chunk-codec';
import { decodeFloats, encodeFloats } from './float-column';
import { decodeIntegers, encodeIntegers } from './integer-column';
import type { Samples } from './samples';

/**
 * One hour of up to `GROUP` series with neighbouring ids, which mostly were measured at the same moments: these
 * are kept once.
 *
 *     version    1 byte
 *     lengths    1 byte for how many there are of them; of the times and of each series, varints
 *     times      each different column of times: its length, whole numbers; length 0 where one was
 *     values     of each series: which column of times, doubles
 *
 * Times and the values of each series end with a checksum of their own, so that one that is damaged takes no other with it.
 */

/** Series of a group: those whose ids differ in the last bits only. More would not fit in a page of the database. */
const GROUP_BITS = 4;
export const GROUP = 2 ** GROUP_BITS;

const VERSION = 1;

/** A group, its parts still packed. */
export interface GroupParts {
  readonly times: Uint8Array;
  /** Of each series, empty for those without samples. */
  readonly values: readonly Uint8Array[];
}

/** In which group the samples of a series are. */
export function groupOf(seriesId: number): number {
  return seriesId >>> GROUP_BITS;
}

/** Which of the group's series it is. */
export function placeOf(seriesId: number): number {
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

/** They share the memory of `bytes`. @throws {ChunkError} */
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
  return sealed(writer.finish());
}

/** The columns of times of a group. @throws {ChunkError} */
export function unpackTimes(bytes: Uint8Array): Float64Array[] {
  const reader = new BitReader(unsealed(bytes));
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

/** @param column the place of its times among those of the group */
export function packSeries(values: Float64Array, column: number): Uint8Array {
  const writer = new BitWriter(16 + values.length * 2);
  writer.write(column, GROUP_BITS);
  encodeFloats(writer, values);
  return sealed(writer.finish());
}

/** The time column given to `packSeries`. Readable even from a damaged series. */
export function columnOf(bytes: Uint8Array): number {
  return (bytes[0] as number) >>> (8 - GROUP_BITS);
}

/**
 * One series of a group.
 * @param roomFor gives two columns of that length
 * @throws {ChunkError}
 */
export function unpackSeries(
  bytes: Uint8Array,
  columns: readonly Float64Array[],
  roomFor = newColumns,
): Samples {
  const reader = new BitReader(unsealed(bytes));
  const times = columns[reader.read(GROUP_BITS)];
  if (times === undefined || times.length === 0) throw new ChunkError('missing timestamps');
  const samples = roomFor(times.length);
  samples.times.set(times);
  decodeFloats(reader, samples.values);
  reader.end();
  return samples;
}
