import { SampleBuffer } from '@/common/metrics/series/sample-buffer';
import {
  copyOfSamples,
  NO_SAMPLES,
  normalizeSamples,
  type Samples,
  within,
} from '@/common/metrics/series/samples';
import { BlockPool } from './block-pool';
import { OpenChunk } from './open-chunk';
import type { SeriesFrame } from './sample-store';

export const HOUR_MS = 3_600_000;

/** The limit per series and hour. It allows four samples per second and fits in one chunk. */
export const HOUR_SAMPLES_MAX = 16_384;

/** The number of duplicates that still leaves room for four samples per second. */
const REPEATS_MAX = HOUR_SAMPLES_MAX - 4 * 3_600;

const PAGE_BITS = 10;
const PAGE_MASK = 2 ** PAGE_BITS - 1;

interface Page {
  /** The newest hour of each series; almost every sample goes there. */
  readonly newest: (OpenChunk | undefined)[];
  used: number;
}

interface OpenSamplesOptions {
  /** Called before a chunk's samples are released. */
  readonly onRelease?: (chunk: OpenChunk) => void;
  /** Called when an empty series gets a sample. */
  readonly onFirst?: (seriesId: number) => void;
  /** Per series and hour, including duplicates. */
  readonly hourSamplesMax?: number;
}

/**
 * Unsealed samples. Series are indexed by ID in sparse pages of 1,024. Each series is a linked list
 * of hours, newest first.
 */
export class OpenSamples {
  #pages: (Page | undefined)[] = [];
  #pool = new BlockPool();
  #seriesCount = 0;
  #sampleCount = 0;
  readonly #room = new SampleBuffer();
  readonly #onRelease: (chunk: OpenChunk) => void;
  readonly #onFirst: (seriesId: number) => void;
  readonly #hourSamplesMax: number;

  constructor(options: OpenSamplesOptions = {}) {
    this.#onRelease = options.onRelease ?? (() => undefined);
    this.#onFirst = options.onFirst ?? (() => undefined);
    this.#hourSamplesMax = options.hourSamplesMax ?? HOUR_SAMPLES_MAX;
  }

  get seriesCount(): number {
    return this.#seriesCount;
  }

  get sampleCount(): number {
    return this.#sampleCount;
  }

  get capacityBytes(): number {
    return this.#pool.usedBytes;
  }

  /** @returns the number of samples dropped; see HOUR_SAMPLES_MAX */
  append({ atMs, seriesIds, values }: SeriesFrame): number {
    const [hour, offsetMs] = [hourOf(atMs), offsetOf(atMs)];
    const before = this.#sampleCount;
    for (let index = 0; index < seriesIds.length; index++) {
      this.#add(this.#chunkOf(seriesIds[index] as number, hour), offsetMs, values[index] as number);
    }
    return seriesIds.length - (this.#sampleCount - before);
  }

  /** Restores a series' samples from a snapshot. */
  restore(seriesId: number, { times, values }: Samples): void {
    for (let index = 0; index < times.length; index++) {
      const atMs = times[index] as number;
      this.#add(this.#chunkOf(seriesId, hourOf(atMs)), offsetOf(atMs), values[index] as number);
    }
  }

  /** Replaces the contents with those of `other`, up to the limit after deduplication. */
  takeOver(other: OpenSamples): void {
    this.#pages = other.#pages;
    this.#pool = other.#pool;
    this.#seriesCount = other.#seriesCount;
    this.#sampleCount = other.#sampleCount;
    for (const chunk of this.chunks()) if (chunk.count > REPEATS_MAX) this.#tidy(chunk);
  }

  /** A sorted, deduplicated copy of a series' samples in [fromMs, toMs). */
  samples(seriesId: number, fromMs: number, toMs: number): Samples {
    const touched: OpenChunk[] = [];
    for (let chunk = this.#newest(seriesId); chunk !== undefined; chunk = chunk.earlier) {
      const startMs = chunk.hour * HOUR_MS;
      if (startMs < toMs && startMs + HOUR_MS > fromMs) touched.unshift(chunk);
    }
    if (touched.length === 0) return NO_SAMPLES;
    return copyOfSamples(within(this.borrow(touched), fromMs, toMs));
  }

  last(seriesId: number): { readonly atMs: number; readonly value: number } | undefined {
    const newest = this.#newest(seriesId);
    if (newest === undefined) return undefined;
    const { times, values } = this.borrow([newest]);
    return { atMs: times.at(-1) as number, value: values.at(-1) as number };
  }

  /** Sorted, deduplicated samples from one series' chunks, valid until the next read. */
  borrow(chunks: readonly OpenChunk[]): Samples {
    this.#room.clear();
    for (const chunk of chunks) chunk.read(this.#room.add);
    return normalizeSamples(this.#room.all());
  }

  /** The chunks before `beforeHour`, ordered by series. */
  chunks(beforeHour = Number.POSITIVE_INFINITY): OpenChunk[] {
    const found: OpenChunk[] = [];
    for (const page of this.#pages) {
      for (const newest of page?.newest ?? []) {
        for (let chunk = newest; chunk !== undefined; chunk = chunk.earlier) {
          if (chunk.hour < beforeHour) found.push(chunk);
        }
      }
    }
    return found;
  }

  /**
   * Releases the sealed samples among the first `count` to arrive in a chunk.
   * @param isSealed tests a timestamp; by default all are sealed
   */
  release(chunk: OpenChunk, count: number, isSealed?: (atMs: number) => boolean): void {
    this.#onRelease(chunk);
    const isWhole = count === chunk.count && isSealed === undefined;
    const { times, values } = isWhole ? NO_SAMPLES : chunk.read();
    this.#sampleCount -= chunk.count;
    chunk.clear();
    for (let index = 0; index < times.length; index++) {
      const atMs = times[index] as number;
      if (index < count && (isSealed?.(atMs) ?? true)) continue;
      this.#add(chunk, offsetOf(atMs), values[index] as number);
    }
    if (chunk.count === 0) this.#link(chunk, chunk.earlier);
  }

  #tidy(chunk: OpenChunk): void {
    const { times, values } = this.borrow([chunk]);
    if (times.length === chunk.count && chunk.count <= this.#hourSamplesMax) return;
    this.#sampleCount -= chunk.count;
    chunk.clear();
    for (let index = 0; index < times.length; index++) {
      this.#add(chunk, offsetOf(times[index] as number), values[index] as number);
    }
  }

  #add(chunk: OpenChunk, offsetMs: number, value: number): void {
    if (chunk.count === this.#hourSamplesMax) return;
    chunk.append(offsetMs, value);
    this.#sampleCount += 1;
  }

  #newest(seriesId: number): OpenChunk | undefined {
    return this.#pages[seriesId >>> PAGE_BITS]?.newest[seriesId & PAGE_MASK];
  }

  #chunkOf(seriesId: number, hour: number): OpenChunk {
    let found = this.#newest(seriesId);
    while (found !== undefined && found.hour > hour) found = found.earlier;
    if (found?.hour === hour) return found;
    const chunk = new OpenChunk(this.#pool, seriesId, hour);
    chunk.earlier = found;
    this.#link(chunk, chunk);
    return chunk;
  }

  /** Links `next` into the series' list at this hour's position. */
  #link({ seriesId, hour }: OpenChunk, next: OpenChunk | undefined): void {
    let later: OpenChunk | undefined;
    for (
      let one = this.#newest(seriesId);
      one !== undefined && one.hour > hour;
      one = one.earlier
    ) {
      later = one;
    }
    if (later === undefined) this.#setNewest(seriesId, next);
    else later.earlier = next;
  }

  #setNewest(seriesId: number, chunk: OpenChunk | undefined): void {
    const place = seriesId >>> PAGE_BITS;
    const page = this.#pages[place] ?? { newest: new Array(PAGE_MASK + 1), used: 0 };
    const added = Number(chunk !== undefined) - Number(this.#newest(seriesId) !== undefined);
    page.newest[seriesId & PAGE_MASK] = chunk;
    page.used += added;
    this.#seriesCount += added;
    if (added > 0) this.#onFirst(seriesId);
    this.#pages[place] = page.used === 0 ? undefined : page;
  }
}

/** `| 0` here and below prevents V8 from boxing the number for each series. */
function hourOf(atMs: number): number {
  return Math.floor(atMs / HOUR_MS) | 0;
}

function offsetOf(atMs: number): number {
  return (atMs - hourOf(atMs) * HOUR_MS) | 0;
}
