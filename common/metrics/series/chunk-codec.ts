import { BitReader, BitWriter, ChunkError } from './bit-stream';
import { decodeFloats, encodeFloats } from './float-column';
import { decodeIntegers, encodeIntegers, isEncodable } from './integer-column';
import type { Samples } from './samples';

/**
 * A sealed chunk: a losslessly compressed time range of one series.
 *
 *     version      1 byte
 *     count        varint
 *     times        integers, see integer-column.ts
 *     values       doubles, see float-column.ts
 *     padding      to the next byte
 *     checksum     4 bytes, FNV-1a of everything before
 */

const VERSION = 1;
export const CHECKSUM_BYTES = 4;

/** Enforced when both writing and reading. */
export const CHUNK_SAMPLES_MAX = 65_536;

/**
 * @param samples 1 to CHUNK_SAMPLES_MAX, ascending in time, times in whole milliseconds.
 * @throws {RangeError} for anything else.
 */
export function encodeChunk(samples: Samples): Uint8Array {
  const { times, values } = samples;
  if (times.length === 0 || times.length > CHUNK_SAMPLES_MAX || times.length !== values.length) {
    throw new RangeError(
      `A chunk holds 1 to ${CHUNK_SAMPLES_MAX} samples, not ${times.length} times and ${values.length} values`,
    );
  }
  if (!isEncodable(times)) throw new RangeError('A chunk holds times in whole milliseconds');
  const writer = new BitWriter(16 + times.length * 2);
  writer.write(VERSION, 8);
  writer.writeVarint(times.length);
  encodeIntegers(writer, times);
  encodeFloats(writer, values);
  return withChecksum(writer.finish());
}

/** Appends the checksum. */
export function withChecksum(body: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(body.length + CHECKSUM_BYTES);
  bytes.set(body);
  viewOf(bytes).setInt32(body.length, checksumOf(body));
  return bytes;
}

/**
 * The payload before the checksum.
 * @throws {ChunkError} if truncated or damaged
 */
export function verifyChecksum(bytes: Uint8Array): Uint8Array {
  if (bytes.length < CHECKSUM_BYTES) throw new ChunkError(`it has only ${bytes.length} bytes`);
  const body = bytes.subarray(0, bytes.length - CHECKSUM_BYTES);
  if (storedChecksum(bytes) !== checksumOf(body)) {
    throw new ChunkError('checksum mismatch');
  }
  return body;
}

/** The checksum that `withChecksum` appended. */
export function storedChecksum(bytes: Uint8Array): number {
  let checksum = 0;
  for (let at = Math.max(0, bytes.length - CHECKSUM_BYTES); at < bytes.length; at++) {
    checksum = (checksum << 8) | (bytes[at] as number);
  }
  return checksum;
}

/**
 * Decodes a chunk losslessly.
 * @param roomFor allocates two columns of the given length
 * @throws {ChunkError} if truncated, corrupt or of another version
 */
export function decodeChunk(bytes: Uint8Array, roomFor = newColumns): Samples {
  const reader = new BitReader(verifyChecksum(bytes));
  const version = reader.read(8);
  if (version !== VERSION)
    throw new ChunkError(`unsupported version ${version}, expected ${VERSION}`);
  const count = reader.readVarint();
  if (count === 0 || count > CHUNK_SAMPLES_MAX)
    throw new ChunkError(`invalid sample count ${count}`);
  const samples = roomFor(count);
  decodeIntegers(reader, samples.times);
  decodeFloats(reader, samples.values);
  reader.end();
  return samples;
}

export function newColumns(count: number): Samples {
  return { times: new Float64Array(count), values: new Float64Array(count) };
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function checksumOf(bytes: Uint8Array): number {
  let hash = 0x811c9dc5 | 0;
  for (let index = 0; index < bytes.length; index++) {
    hash = Math.imul(hash ^ (bytes[index] as number), 0x01000193);
  }
  return hash;
}
