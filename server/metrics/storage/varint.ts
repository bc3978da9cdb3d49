import { ChunkError } from '@/common/metrics/series/bit-stream';

// 32-bit integers in LEB128: seven bits per byte, least significant first.

export const VARINT_BYTES_MAX = 5;

/** @returns the end offset */
export function writeVarint(view: DataView, start: number, value: number): number {
  let end = start;
  let rest = value;
  while (rest > 0x7f) {
    view.setUint8(end, (rest & 0x7f) | 0x80);
    rest >>>= 7;
    end += 1;
  }
  view.setUint8(end, rest);
  return end + 1;
}

/**
 * The encoded length is `varintBytes` of the result.
 * @throws {ChunkError | RangeError} if it is unterminated
 */
export function readVarint(view: DataView, start: number): number {
  let value = 0;
  for (let place = 0; place < VARINT_BYTES_MAX; place++) {
    const byte = view.getUint8(start + place);
    value |= (byte & 0x7f) << (7 * place);
    if (byte < 0x80) return value >>> 0;
  }
  throw new ChunkError('unterminated varint');
}

export function varintBytes(value: number): number {
  return ((38 - Math.clz32(value | 1)) / 7) | 0;
}
