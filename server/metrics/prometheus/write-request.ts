import { PbfReader } from 'pbf';
import { AppError, messageOf } from '@/common/base/errors';
import { STALE_MARKER, STALE_NAN_BITS } from '@/common/metrics/series/stale-marker';
import type { Span } from '../storage/byte-map';
import type { SentLabels, SeriesBatch } from './series-batch';
import { decompressSnappy } from './snappy';

const MIB = 1_048_576;
/** Prometheus sends a few hundred kilobytes, compressed about 5:1. */
const MIB_MAX = 32;
const SERIES_MAX = 100_000;
const SAMPLES_MAX = 500_000;
const LABELS_MAX = 64;

/**
 * Reads a `WriteRequest` of Prometheus' remote write 1.0, packed with snappy. Exemplars and metadata
 * are left out, and native histograms are counted.
 * Source: https://prometheus.io/docs/specs/prw/remote_write_spec/
 * @throws {AppError} INVALID
 */
export function readWriteRequest(body: Uint8Array): SeriesBatch {
  const bytes = unpacked(body);
  return withDecodeErrors(() => new WriteRequest(bytes));
}

/** Decodes labels lazily, because nearly all series of a request are already known. */
class WriteRequest implements SeriesBatch {
  readonly times: number[] = [];
  readonly values: number[] = [];
  readonly ends: number[] = [];
  histograms = 0;
  /** Each series' byte range from its first label to the end of its last. */
  readonly #labelStarts: number[] = [];
  readonly #labelEnds: number[] = [];
  /** Series with other fields between their labels, whose bytes are unusable as a cache key. */
  readonly #scattered = new Set<number>();
  readonly #reader: PbfReader;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#reader = new PbfReader(bytes);
    this.#reader.readFields((field) => {
      if (field === 1) this.#readSeries();
    }, undefined);
    if (this.#reader.pos > bytes.length) throw notOne('it is truncated');
  }

  labelsAt(place: number): SentLabels {
    const bytes = this.#bytes.subarray(this.#labelStarts[place], this.#labelEnds[place]);
    return withDecodeErrors(() => new PbfReader(bytes).readFields(readLabel, []));
  }

  labelBytesAt(place: number): Span | undefined {
    if (this.#scattered.has(place)) return undefined;
    const start = this.#labelStarts[place] as number;
    return { view: this.#view, start, end: this.#labelEnds[place] as number };
  }

  /** Avoids a call per field, since a request has tens of thousands. */
  #readSeries(): void {
    if (this.ends.length === SERIES_MAX) throw tooMany();
    const reader = this.#reader;
    const end = reader.readVarint() + reader.pos;
    let labelStart = 0;
    let labelEnd = 0;
    while (reader.pos < end) {
      const start = reader.pos;
      const field = reader.nextField(end);
      if (field === 0) throw notOne('a field has the number 0');
      if (field === 2) this.#readSample();
      else reader.skip(reader.type);
      this.histograms += Number(field === 4);
      if (field !== 1) continue;
      if (labelEnd === 0) labelStart = start;
      else if (labelEnd !== start) this.#scattered.add(this.ends.length);
      labelEnd = reader.pos;
    }
    this.#labelStarts.push(labelStart);
    this.#labelEnds.push(labelEnd);
    this.ends.push(this.times.length);
  }

  #readSample(): void {
    if (this.times.length === SAMPLES_MAX) throw tooMany();
    const reader = this.#reader;
    const end = reader.readVarint() + reader.pos;
    let value = 0;
    let atMs = 0;
    while (reader.pos < end) {
      const field = reader.nextField(end);
      if (field === 1) value = this.#readValue();
      else if (field === 2) atMs = reader.readVarint(true);
      else reader.skip(reader.type);
    }
    this.values.push(value);
    this.times.push(atMs);
  }

  #readValue(): number {
    const start = this.#reader.pos;
    const value = this.#reader.readDouble();
    const isStale = Number.isNaN(value) && this.#view.getBigUint64(start, true) === STALE_NAN_BITS;
    return isStale ? STALE_MARKER : value;
  }
}

function unpacked(body: Uint8Array): Uint8Array {
  try {
    return decompressSnappy(body, MIB_MAX * MIB);
  } catch (error) {
    throw new AppError('INVALID', `The body is not compressed with snappy: ${messageOf(error)}.`);
  }
}

function readLabel(field: number, labels: [string, string][], reader: PbfReader): void {
  if (field !== 1) return;
  if (labels.length === LABELS_MAX) throw tooMany();
  labels.push(reader.readMessage(readText, ['', '']));
}

function readText(field: number, label: [string, string], reader: PbfReader): void {
  if (field === 1 || field === 2) label[field - 1] = reader.readString();
}

/** Converts protobuf decoding failures to readable errors. */
function withDecodeErrors<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw AppError.is(error) ? error : notOne(messageOf(error));
  }
}

function tooMany(): AppError {
  return new AppError(
    'INVALID',
    `Expected at most ${SERIES_MAX} series of ${LABELS_MAX} labels and ${SAMPLES_MAX} samples in one request.`,
  );
}

function notOne(reason: string): AppError {
  return new AppError('INVALID', `Invalid remote write 1.0 WriteRequest: ${reason}.`);
}
