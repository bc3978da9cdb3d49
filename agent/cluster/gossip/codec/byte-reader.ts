import { ID_BYTES, idOf } from './id-bytes';

/** Invalid input. Never propagates outside the codec. */
export class Malformed extends Error {
  override readonly name = 'Malformed';
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** 2⁵³ takes eight bytes of seven bits. */
const VARINT_BYTES_MAX = 8;

/**
 * Strictly reads the output of a `ByteWriter`. Numbers must be canonical and lengths must fit the
 * remaining input, which bounds allocation by the input size. Invalid input throws `Malformed`.
 */
export class ByteReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }

  get at(): number {
    return this.#at;
  }

  /** Rejects trailing bytes. */
  end(): void {
    if (this.left > 0) throw new Malformed('trailing bytes');
  }

  byte(): number {
    return this.#bytes.readUInt8(this.#take(1));
  }

  uint32(): number {
    return this.#bytes.readUInt32BE(this.#take(4));
  }

  moment(): number {
    return this.#bytes.readUIntBE(this.#take(6), 6);
  }

  uint64(): bigint {
    return this.#bytes.readBigUInt64BE(this.#take(8));
  }

  varint(): number {
    let value = 0;
    let unit = 1;
    for (let count = 1; count <= VARINT_BYTES_MAX; count++) {
      const byte = this.byte();
      value += (byte % 128) * unit;
      if (byte < 128) return shortest(value, byte, count);
      unit *= 128;
    }
    throw new Malformed('varint too long');
  }

  /** A view of the sender's bytes, not a copy. */
  raw(count: number): Uint8Array {
    const at = this.#take(count);
    return this.#bytes.subarray(at, at + count);
  }

  /** A copy, for data that outlives the packet. */
  copy(count: number): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.raw(count));
  }

  /** A copy of the bytes read since `start`. */
  since(start: number): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.#bytes.subarray(start, this.#at));
  }

  block(sizeBytesMax: number): Uint8Array {
    return this.raw(this.#count(sizeBytesMax, 1));
  }

  /** @param lengthMax in UTF-16 code units, as in the schemas */
  text(lengthMax: number): string {
    const text = decoded(this.block(lengthMax * 3));
    if (text.length > lengthMax) throw new Malformed('string too long');
    return text;
  }

  word<Word>(words: readonly Word[]): Word {
    const word = words[this.byte() - 1];
    if (word === undefined) throw new Malformed('unknown enum value');
    return word;
  }

  id(): string {
    const id = idOf(this.raw(ID_BYTES));
    if (id === undefined) throw new Malformed('ID with trailing bits');
    return id;
  }

  /** @param sizeBytesMin the minimum item size, used to reject counts that cannot fit */
  list<Item>(countMax: number, sizeBytesMin: number, read: () => Item): Item[] {
    const items: Item[] = [];
    for (let count = this.#count(countMax, sizeBytesMin); count > 0; count--) items.push(read());
    return items;
  }

  #count(countMax: number, sizeBytesMin: number): number {
    const count = this.varint();
    if (count > countMax || count * sizeBytesMin > this.left) {
      throw new Malformed('length exceeds the remaining data');
    }
    return count;
  }

  #take(count: number): number {
    if (count > this.left) throw new Malformed('truncated');
    const at = this.#at;
    this.#at += count;
    return at;
  }
}

function decoded(bytes: Uint8Array): string {
  try {
    return utf8.decode(bytes);
  } catch {
    throw new Malformed('invalid UTF-8');
  }
}

/** Requires the canonical encoding: no leading zeros, and a safe integer. */
function shortest(value: number, lastByte: number, byteCount: number): number {
  if (lastByte === 0 && byteCount > 1) throw new Malformed('non-canonical varint');
  if (value > Number.MAX_SAFE_INTEGER) throw new Malformed('number too large');
  return value;
}
