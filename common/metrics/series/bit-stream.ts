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
 * Reads BitWriter output. Block reads keep the position in local variables, since they dominate
 * query time on sealed samples.
 * @throws {ChunkError} instead of reading past the end
 */
export class BitReader {
  readonly #bytes: Uint8Array;
  #position = 0;
  #held = 0;
  #heldBits = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** A whole number of `bits` bits; `bits` up to 53. */
  read(bits: number): number {
    if (bits <= PIECE_BITS) return this.#take(bits);
    const high = this.read(bits - PIECE_BITS);
    return high * PIECE + this.#take(PIECE_BITS);
  }

  /** The number of zeros before the next one. @throws {ChunkError} beyond `most`. */
  readUnary(most: number): number {
    let zeros = 0;
    for (;;) {
      if (this.#heldBits === 0) this.#load();
      const leading = Math.clz32(this.#held << (32 - this.#heldBits));
      if (leading < this.#heldBits) {
        this.#heldBits -= leading + 1;
        this.#held &= (1 << this.#heldBits) - 1;
        zeros += leading;
        if (zeros > most) throw new ChunkError('a run of zeros is too long');
        return zeros;
      }
      zeros += this.#heldBits;
      this.#heldBits = 0;
      if (zeros > most) throw new ChunkError('a run of zeros is too long');
    }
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

  /** Reads truncated binary codes into an index range. */
  readTruncated(target: Float64Array, places: IndexRange, { bits, short }: Truncated): void {
    if (bits >= PIECE_BITS) {
      this.#readLong(target, places, { bits, short });
      return;
    }
    const bytes = this.#bytes;
    const shortMax = (short - 1) | 0;
    let position = this.#position;
    let held = this.#held;
    let heldBits = this.#heldBits;
    for (let index = places.start; index < places.end; index++) {
      // Buffer one extra bit for long codes, padding with zeros past the end.
      while (heldBits <= bits) {
        held = (held << 8) | (bytes[position++] ?? 0);
        heldBits += 8;
      }
      // 1 if the extra bit is needed. Branch-free, because the outcome is unpredictable.
      const longer = (shortMax - (held >>> (heldBits - bits))) >>> 31;
      heldBits -= bits + longer;
      target[index] = (held >>> heldBits) - (short & -longer);
      held &= (1 << heldBits) - 1;
    }
    this.#position = position;
    this.#held = held;
    this.#heldBits = heldBits;
    this.#giveBack();
    if (this.#position > bytes.length) throw new ChunkError('unexpected end of data');
  }

  /** Reads Golomb-Rice codes into an index range. */
  readRice(target: Float64Array, places: IndexRange, parameter: number): void {
    const scale = 2 ** parameter;
    for (let index = places.start; index < places.end; index++) {
      this.#fill();
      const heldBits = this.#heldBits;
      const quotient = heldBits === 0 ? 0 : Math.clz32(this.#held << (32 - heldBits));
      const left = heldBits - quotient - 1 - parameter;
      if (left >= 0 && quotient < RICE_ESCAPE) {
        target[index] = quotient * scale + ((this.#held >>> left) & (scale - 1));
        this.#held &= (1 << left) - 1;
        this.#heldBits = left;
      } else {
        const zeros = this.readUnary(RICE_ESCAPE);
        target[index] =
          zeros === RICE_ESCAPE ? this.read(PLAIN_BITS) : zeros * scale + this.read(parameter);
      }
    }
    this.#giveBack();
  }

  /** @throws {ChunkError} when bytes are left over. */
  end(): void {
    if (this.#position < this.#bytes.length) throw new ChunkError('trailing bytes');
  }

  #readLong(
    target: Float64Array,
    { start, end }: IndexRange,
    { bits, short }: Pick<Truncated, 'bits' | 'short'>,
  ): void {
    for (let index = start; index < end; index++) {
      const value = this.read(bits);
      target[index] = value < short ? value : value * 2 + this.read(1) - short;
    }
  }

  #take(bits: number): number {
    while (this.#heldBits < bits) this.#load();
    this.#heldBits -= bits;
    const value = this.#held >>> this.#heldBits;
    this.#held &= (1 << this.#heldBits) - 1;
    return value;
  }

  #load(): void {
    const byte = this.#bytes[this.#position];
    if (byte === undefined) throw new ChunkError('unexpected end of data');
    this.#position += 1;
    this.#held = (this.#held << 8) | byte;
    this.#heldBits += 8;
  }

  /** Fills the bit buffer. */
  #fill(): void {
    while (this.#heldBits < PIECE_BITS && this.#position < this.#bytes.length) this.#load();
  }

  /** Returns unused whole bytes to the input. */
  #giveBack(): void {
    const bytes = this.#heldBits >>> 3;
    this.#position -= bytes;
    this.#heldBits &= 7;
    this.#held >>>= bytes * 8;
  }
}
