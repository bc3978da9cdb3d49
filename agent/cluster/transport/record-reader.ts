const LENGTH_BYTES = 4;

/**
 * Reads one length-prefixed record from a stream. It buffers only received bytes, regardless of the
 * declared length.
 */
export class RecordReader {
  readonly #sizeBytesMax: number;
  #chunks: Buffer[] = [];
  #haveBytes = 0;

  constructor(sizeBytesMax: number) {
    this.#sizeBytesMax = sizeBytesMax;
  }

  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#haveBytes += chunk.length;
  }

  /** The number of record bytes received. */
  get haveBytes(): number {
    return Math.max(0, this.#haveBytes - LENGTH_BYTES);
  }

  /** The declared length exceeds the limit. */
  get isTooLarge(): boolean {
    return (this.#declared() ?? 0) > this.#sizeBytesMax;
  }

  /** The part of the record received so far. */
  start(): Buffer {
    return this.#whole().subarray(LENGTH_BYTES);
  }

  /** The complete record and any trailing bytes. */
  done(): { readonly record: Buffer; readonly rest: Buffer } | undefined {
    const declared = this.#declared();
    if (declared === undefined || this.isTooLarge || this.haveBytes < declared) return undefined;
    const whole = this.#whole();
    const end = LENGTH_BYTES + declared;
    return { record: whole.subarray(LENGTH_BYTES, end), rest: whole.subarray(end) };
  }

  #declared(): number | undefined {
    if (this.#haveBytes < LENGTH_BYTES) return undefined;
    const [first] = this.#chunks;
    return (
      first !== undefined && first.length >= LENGTH_BYTES ? first : this.#whole()
    ).readUInt32BE();
  }

  #whole(): Buffer {
    const [first] = this.#chunks;
    if (first !== undefined && this.#chunks.length === 1) return first;
    const whole = Buffer.concat(this.#chunks);
    this.#chunks = [whole];
    return whole;
  }
}

/** Adds the length prefix to a record. */
export function recordBytes(record: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(LENGTH_BYTES + record.length);
  bytes.writeUInt32BE(record.length);
  bytes.set(record, LENGTH_BYTES);
  return bytes;
}
