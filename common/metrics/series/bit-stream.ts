import { unzigzag } from './zigzag';

/** Thrown for a truncated or corrupt chunk, or an unknown version. */
export class ChunkError extends Error {
  constructor(problem: string) {
    super(`Corrupt sample chunk: ${problem}`);
    this.name = 'ChunkError';
  }
}

/** Bits held between calls stay below this, so that a write fits in 32-bit arithmetic. */
const PIECE_BITS = 24;
const PIECE = 2 ** PIECE_BITS;

/** A Golomb-Rice quotient of this many zeros is an escape for a literal number. */
export const RICE_ESCAPE = 20;
export const PLAIN_BITS = 53;

/** Truncated binary: of `size` numbers, the first `short` take `bits` bits, the others one more. */
export interface Truncated {
  readonly size: number;
  readonly bits: number;
  readonly short: number;
}

/** The index range [`start`, `end`). */
export interface IndexRange {
  readonly start: number;
  readonly end: number;
}

/** Writes bits, most significant first, to a growing buffer. */
export class BitWriter {
  #bytes: Uint8Array;
  #length = 0;
  #held = 0;
  #heldBits = 0;

  constructor(capacityBytes = 512) {
    this.#bytes = new Uint8Array(capacityBytes);
  }

  /** The low `bits` bits of a whole number in [0, 2^53); `bits` up to 53. */
  write(value: number, bits: number): void {
    if (bits <= PIECE_BITS) {
      this.#put(value, bits);
      return;
    }
    const high = Math.floor(value / PIECE);
    this.write(high, bits - PIECE_BITS);
    this.#put(value - high * PIECE, PIECE_BITS);
  }

  /** `count` zeros and a one. */
  writeUnary(count: number): void {
    let left = count;
    for (; left >= PIECE_BITS; left -= PIECE_BITS) this.#put(0, PIECE_BITS);
    this.#put(1, left + 1);
  }

  /** A whole number in [0, 2^53), seven bits at a time, low ones first. */
  writeVarint(value: number): void {
    let rest = value;
    while (rest >= 0x80) {
      this.#put((rest % 0x80) | 0x80, 8);
      rest = Math.floor(rest / 0x80);
    }
    this.#put(rest, 8);
  }

  /** Golomb-Rice codes of whole numbers in [0, 2^53). */
  writeRice(codes: Float64Array, parameter: number): void {
    const scale = 2 ** parameter;
    const shrink = 1 / scale;
    for (let index = 0; index < codes.length; index++) {
      const code = codes[index] as number;
      const quotient = Math.floor(code * shrink);
      const rest = code - quotient * scale;
      if (quotient + parameter < PIECE_BITS && quotient < RICE_ESCAPE) {
        // Write the terminating one and the remainder together.
        this.#put(scale + rest, quotient + 1 + parameter);
      } else {
        this.writeUnary(Math.min(quotient, RICE_ESCAPE));
        if (quotient < RICE_ESCAPE) this.write(rest, parameter);
        else this.write(code, PLAIN_BITS);
      }
    }
  }

  /** Everything written so far, the last byte filled up with zeros. */
  finish(): Uint8Array {
    if (this.#heldBits > 0) this.#put(0, 8 - this.#heldBits);
    return this.#bytes.slice(0, this.#length);
  }

  #put(value: number, bits: number): void {
    let held = (this.#held << bits) | value;
    let heldBits = this.#heldBits + bits;
    if (this.#length + 4 > this.#bytes.length) this.#grow();
    while (heldBits >= 8) {
      heldBits -= 8;
      this.#bytes[this.#length++] = held >>> heldBits;
      held &= (1 << heldBits) - 1;
    }
    this.#held = held;
    this.#heldBits = heldBits;
  }

  #grow(): void {
    const bytes = new Uint8Array(this.#bytes.length * 2 + 4);
    bytes.set(this.#bytes);
    this.#bytes = bytes;
  }
}

/**
 * Reads BitWriter output. Block reads dominate query time on sealed samples, so they load one
 * 32-bit word per code: refilling a bit buffer would need an unpredictable branch.
 * @throws {ChunkError} instead of reading past the end
 */
export class BitReader {
  readonly #bytes: Uint8Array;
  /** Positions are in bits. */
  readonly #end: number;
  #position = 0;
  #view: DataView | undefined;

  /** @param length the bytes to read, if something else follows them */
  constructor(bytes: Uint8Array, length = bytes.length) {
    this.#bytes = bytes;
    this.#end = length * 8;
  }

  /** A whole number of `bits` bits; `bits` up to 53. */
  read(bits: number): number {
    if (bits <= PIECE_BITS) return this.#take(bits);
    const high = this.read(bits - PIECE_BITS);
    return high * PIECE + this.#take(PIECE_BITS);
  }

  /** The number of zeros before the next one. @throws {ChunkError} beyond `most`. */
  readUnary(most: number): number {
    for (let zeros = 0; zeros <= most; zeros++) if (this.#take(1) === 1) return zeros;
    throw new ChunkError('a run of zeros is too long');
  }

  readVarint(): number {
    let value = 0;
    for (let scale = 1; scale < 2 ** 53; scale *= 0x80) {
      const byte = this.#take(8);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (value > Number.MAX_SAFE_INTEGER) break;
        return value;
      }
    }
    throw new ChunkError('a number is too large');
  }

  /** Reads truncated binary codes into an index range, adding `least` to each. */
  readTruncated(target: Float64Array, places: IndexRange, code: Truncated, least: number): void {
    const { bits, short } = code;
    let index =
      bits < PIECE_BITS ? this.#readShortTruncated(target, places, code, least) : places.start;
    for (; index < places.end; index++) {
      const value = this.read(bits);
      target[index] = least + (value < short ? value : value * 2 + this.#take(1) - short);
    }
  }

  /** Reads Golomb-Rice codes of zigzagged numbers into an index range. */
  readSignedRice(target: Float64Array, { start, end }: IndexRange, parameter: number): void {
    for (let index = start; index < end; index++) {
      if (parameter < PIECE_BITS) index = this.#readShortRice(target, index, end, parameter);
      if (index === end) return;
      const zeros = this.readUnary(RICE_ESCAPE);
      target[index] = unzigzag(
        zeros === RICE_ESCAPE
          ? this.read(PLAIN_BITS)
          : zeros * powerOfTwo(parameter) + this.read(parameter),
      );
    }
  }

  /** @throws {ChunkError} when bytes are left over. */
  end(): void {
    if (this.#end - this.#position >= 8) throw new ChunkError('trailing bytes');
  }

  /** Stops before the last word. @returns the first index that is not filled */
  #readShortTruncated(
    target: Float64Array,
    places: IndexRange,
    code: Truncated,
    least: number,
  ): number {
    const view = this.#words();
    // `| 0` and `+` move V8's type checks out of the loop.
    const bits = code.bits | 0;
    const short = code.short | 0;
    const shortMax = (2 * short - 1) | 0;
    const shift = 31 - bits;
    const base = +least;
    const end = places.end | 0;
    const lastWord = (this.#end - 32) | 0;
    let position = this.#position | 0;
    let index = places.start | 0;
    for (; index < end && position <= lastWord; index++) {
      const long = ((view.getInt32(position >>> 3) << (position & 7)) >>> shift) | 0;
      // All ones if the extra bit is needed. Branch-free, because the outcome is unpredictable.
      const mask = (shortMax - long) >> 31;
      target[index] = base + (((long - short) & mask) | ((long >> 1) & ~mask));
      position = (position + bits - mask) | 0;
    }
    this.#position = position;
    return index;
  }

  /** Stops before a long code or the last word. @returns the first index that is not filled */
  #readShortRice(target: Float64Array, start: number, end: number, parameter: number): number {
    const view = this.#words();
    const bits = parameter | 0;
    const zerosMax = Math.min(RICE_ESCAPE - 1, PIECE_BITS - bits) | 0;
    const lastWord = (this.#end - 32) | 0;
    let position = this.#position | 0;
    let index = start | 0;
    for (; index < end && position <= lastWord; index++) {
      const word = view.getInt32(position >>> 3) << (position & 7);
      const zeros = Math.clz32(word);
      if (zeros > zerosMax) break;
      const length = (zeros + bits + 1) | 0;
      // The terminating one is read with the remainder, and counts towards the quotient.
      const code = (((zeros - 1) << bits) + (word >>> (32 - length))) | 0;
      target[index] = (code >> 1) ^ -(code & 1);
      position = (position + length) | 0;
    }
    this.#position = position;
    return index;
  }

  #words(): DataView {
    const bytes = this.#bytes;
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    return this.#view;
  }

  #take(bits: number): number {
    const bytes = this.#bytes;
    const end = this.#position + bits;
    if (end > this.#end) throw new ChunkError('unexpected end of data');
    let word = 0;
    for (let at = this.#position >>> 3; at << 3 < end; at++) {
      word = (word << 8) | (bytes[at] as number);
    }
    this.#position = end;
    return (word >> (-end & 7)) & ((1 << bits) - 1);
  }
}

const POWERS_OF_TWO = Array.from({ length: PLAIN_BITS + 1 }, (_, bits) => 2 ** bits);

/** Much faster than `2 ** bits`. @param bits up to 53 */
export function powerOfTwo(bits: number): number {
  return POWERS_OF_TWO[bits] as number;
}
