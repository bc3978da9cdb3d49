/**
 * Decompresses a Snappy block. `snappyjs` trusts the lengths in its input, so it can loop forever, and
 * it copies byte by byte.
 * Source: https://github.com/google/snappy/blob/main/format_description.txt
 */

/** Longer literals have their length in one to four extra bytes. */
const SHORT_LITERAL_MAX = 60;
const WORD_BYTES = 4;

/** @throws {Error} with the reason if the block is invalid or exceeds `bytesMax` */
export function decompressSnappy(block: Uint8Array, bytesMax: number): Uint8Array {
  const headerBytes = block.findIndex((byte) => byte < 0x80) + 1;
  if (headerBytes === 0) throw new Error('it is truncated');
  const size = block
    .subarray(0, headerBytes)
    .reduceRight((sum, byte) => sum * 128 + (byte & 0x7f), 0);
  if (size > bytesMax) throw new Error(`the uncompressed length of ${size} is too big`);
  return new Decoder(block, headerBytes, size).decode();
}

class Decoder {
  readonly #block: Uint8Array;
  readonly #size: number;
  /** Has a spare word, because copies write whole words. */
  readonly #output: DataView;
  #read: number;
  /** Keeps counting beyond the declared size, where nothing is written. */
  #written = 0;

  constructor(block: Uint8Array, start: number, size: number) {
    this.#block = block;
    this.#read = start;
    this.#size = size;
    this.#output = new DataView(new ArrayBuffer(size + WORD_BYTES));
  }

  decode(): Uint8Array {
    while (this.#read < this.#block.length) {
      const tag = this.#block[this.#read++] as number;
      const kind = tag & 3;
      const rest = tag >> 2;
      if (kind === 0) this.#literal(rest);
      else if (kind === 1) this.#copy((rest & 7) + 4, (tag >> 5) * 256 + this.#integer(1));
      else this.#copy(rest + 1, this.#integer(kind === 2 ? 2 : 4));
    }
    if (this.#written !== this.#size) {
      throw new Error(`the decompressed size is ${this.#written} bytes instead of ${this.#size}`);
    }
    return new Uint8Array(this.#output.buffer, 0, this.#size);
  }

  /** @returns where the consumed bytes start */
  #consume(count: number): number {
    const start = this.#read;
    if (start + count > this.#block.length) throw new Error('it is truncated');
    this.#read += count;
    return start;
  }

  /** Unsigned, little-endian. */
  #integer(bytes: number): number {
    const start = this.#consume(bytes);
    let value = 0;
    for (let at = start + bytes - 1; at >= start; at--)
      value = value * 256 + (this.#block[at] as number);
    return value;
  }

  #literal(code: number): void {
    const length =
      1 + (code < SHORT_LITERAL_MAX ? code : this.#integer(code - SHORT_LITERAL_MAX + 1));
    const from = this.#consume(length);
    const to = this.#written;
    this.#written += length;
    if (this.#written > this.#size) return;
    for (let at = 0; at < length; at++)
      this.#output.setUint8(to + at, this.#block[from + at] as number);
  }

  #copy(length: number, offset: number): void {
    const output = this.#output;
    let at = this.#written;
    if (offset === 0 || offset > at) throw new Error('a copy has an invalid offset');
    const end = at + length;
    this.#written = end;
    if (end > this.#size) return;
    if (offset < WORD_BYTES) {
      for (; at < end; at++) output.setUint8(at, output.getUint8(at - offset));
    }
    for (; at < end; at += WORD_BYTES)
      output.setInt32(at, output.getInt32(at - offset, true), true);
  }
}
