export const METRIC = 'opsbro_sample';

/** Limits how long encoding blocks the event loop. */
const SAMPLES_PER_WRITE = 10_000;
/** So that every length in a series fits one byte. */
const NAME_BYTES_MAX = 64;
const SERIES_BYTES_MAX = 132;
/** Room for the uncompressed length, which starts a Snappy block. */
const LENGTH_BYTES_MAX = 5;
/** Snappy tags: a literal with a one-byte length, and a copy with a two-byte offset. */
const [LITERAL, COPY] = [0xf0, 0x02];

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
 * It writes Snappy directly: searching for the known repetitions took an eighth of a server's CPU.
 */
export class WriteRequest {
  readonly #bytes: Buffer;
  readonly #capacity: number;
  #end = LENGTH_BYTES_MAX;
  #count = 0;
  #uncompressedBytes = 0;
  #lastSeriesBytes = 0;
  #lastNameBytes = 0;

  constructor(samples = SAMPLES_PER_WRITE) {
    this.#capacity = Math.min(samples, SAMPLES_PER_WRITE);
    this.#bytes = Buffer.allocUnsafe(LENGTH_BYTES_MAX + this.#capacity * SERIES_BYTES_MAX);
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  get isFull(): boolean {
    return this.#count >= this.#capacity;
  }

  /** @param atMs not negative; a fraction is dropped */
  add(name: Uint8Array, atMs: number, value: number): void {
    if (name.length > NAME_BYTES_MAX) throw new RangeError('the series name is too long');
    const bytes = this.#bytes;
    const time = Math.max(0, Math.trunc(atMs));
    const sampleBytes = 1 + Float64Array.BYTES_PER_ELEMENT + 1 + varintBytes(time);
    const restBytes = name.length + 2 + sampleBytes;
    let end = this.#writeHead(HEAD.length + restBytes, name.length);
    bytes[end++] = LITERAL;
    bytes[end++] = restBytes - 1;
    for (let at = 0; at < name.length; at++) bytes[end++] = name[at] as number;
    bytes[end++] = SECOND_BYTES;
    bytes[end++] = sampleBytes;
    bytes[end++] = FIRST_DOUBLE;
    end = bytes.writeDoubleLE(value, end);
    bytes[end++] = SECOND_VARINT;
    this.#end = writeVarint(bytes, end, time);
    this.#uncompressedBytes += HEAD.length + restBytes;
    this.#count += 1;
  }

  /** Returns the compressed request, and starts the next. */
  finish(): Uint8Array<ArrayBuffer> {
    const start = LENGTH_BYTES_MAX - varintBytes(this.#uncompressedBytes);
    writeVarint(this.#bytes, start, this.#uncompressedBytes);
    const body = new Uint8Array(this.#bytes.subarray(start, this.#end));
    this.#end = LENGTH_BYTES_MAX;
    this.#count = 0;
    this.#uncompressedBytes = 0;
    this.#lastSeriesBytes = 0;
    return body;
  }

  /** Refers to the previous series if its lengths are the same. @returns the end */
  #writeHead(seriesBytes: number, nameBytes: number): number {
    const bytes = this.#bytes;
    if (seriesBytes === this.#lastSeriesBytes && nameBytes === this.#lastNameBytes) {
      bytes[this.#end] = COPY | ((HEAD.length - 1) << 2);
      return bytes.writeUInt16LE(seriesBytes, this.#end + 1);
    }
    this.#lastSeriesBytes = seriesBytes;
    this.#lastNameBytes = nameBytes;
    const start = this.#end + 2;
    bytes.set([LITERAL, HEAD.length - 1, ...HEAD], this.#end);
    bytes[start + 1] = seriesBytes - 2;
    bytes[start + LABEL_LENGTH_AT] = SERIES_KEY.length + 2 + nameBytes;
    bytes[start + HEAD.length - 1] = nameBytes;
    return start + HEAD.length;
  }
}

function varintBytes(value: number): number {
  let count = 1;
  for (let limit = 0x80; value >= limit; limit *= 0x80) count += 1;
  return count;
}

function writeVarint(bytes: Uint8Array, start: number, value: number): number {
  let end = start;
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes[end++] = (rest & 0x7f) | 0x80;
  bytes[end] = rest;
  return end + 1;
}
