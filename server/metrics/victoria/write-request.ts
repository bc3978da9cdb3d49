import { compress } from 'snappyjs';

export const METRIC = 'opsbro_sample';

/** Limits how long encoding blocks the event loop. */
const SAMPLES_PER_WRITE = 10_000;
/** So that every length in a series fits one byte. */
const NAME_BYTES_MAX = 64;
const SERIES_BYTES_MAX = 128;

/** Protocol Buffers tags. */
const [FIRST_BYTES, SECOND_BYTES, FIRST_DOUBLE, SECOND_VARINT] = [0x0a, 0x12, 0x09, 0x10];

const field = (tag: number, bytes: readonly number[]): number[] => [tag, bytes.length, ...bytes];
const text = (tag: number, value: string): number[] => field(tag, [...Buffer.from(value)]);

const METRIC_LABEL = field(FIRST_BYTES, [
  ...text(FIRST_BYTES, '__name__'),
  ...text(SECOND_BYTES, METRIC),
]);
const SERIES_KEY = text(FIRST_BYTES, 'series');
/** A series up to its name, with zeros for three lengths. */
const HEAD = Uint8Array.of(
  FIRST_BYTES,
  0,
  ...METRIC_LABEL,
  FIRST_BYTES,
  0,
  ...SERIES_KEY,
  SECOND_BYTES,
  0,
);
const LABEL_LENGTH_AT = METRIC_LABEL.length + 3;

/**
 * Encodes remote write requests for `opsbro_sample{series="NAME"}` without allocating for a sample.
 * Each sample is a series of its own, because a batch of reports rarely has two of one series.
 */
export class WriteRequest {
  readonly #bytes: Buffer;
  #end = 0;
  #count = 0;

  constructor(samples = SAMPLES_PER_WRITE) {
    this.#bytes = Buffer.allocUnsafe(Math.min(samples, SAMPLES_PER_WRITE) * SERIES_BYTES_MAX);
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  get isFull(): boolean {
    return this.#count * SERIES_BYTES_MAX >= this.#bytes.length;
  }

  /** @param atMs not negative; a fraction is dropped */
  add(name: Uint8Array, atMs: number, value: number): void {
    if (name.length > NAME_BYTES_MAX) throw new RangeError('the series name is too long');
    const bytes = this.#bytes;
    const start = this.#end;
    const sample = start + HEAD.length + name.length;
    bytes.set(HEAD, start);
    bytes[start + LABEL_LENGTH_AT] = SERIES_KEY.length + 2 + name.length;
    bytes[start + HEAD.length - 1] = name.length;
    bytes.set(name, start + HEAD.length);
    bytes[sample] = SECOND_BYTES;
    bytes[sample + 2] = FIRST_DOUBLE;
    let end = bytes.writeDoubleLE(value, sample + 3);
    bytes[end++] = SECOND_VARINT;
    let rest = Math.max(0, Math.trunc(atMs));
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes[end++] = (rest & 0x7f) | 0x80;
    bytes[end++] = rest;
    bytes[sample + 1] = end - sample - 2;
    bytes[start + 1] = end - start - 2;
    this.#end = end;
    this.#count += 1;
  }

  /** Returns the compressed request, and starts the next. */
  finish(): Uint8Array<ArrayBuffer> {
    const body = compress(new Uint8Array(this.#bytes.buffer, this.#bytes.byteOffset, this.#end));
    this.#end = 0;
    this.#count = 0;
    return body as Uint8Array<ArrayBuffer>;
  }
}
