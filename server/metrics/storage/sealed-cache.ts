import { HOUR_MS } from './open-samples';
import type { SealedChunk } from './sealed-samples';

/** Memory overhead per cached chunk. */
const ENTRY_BYTES = 160;

/** Series over the range [first, end), in hours since the epoch. */
export interface SeriesHours {
  readonly seriesIds: readonly number[];
  readonly first: number;
  readonly end: number;
}

/** Chunks of one hour by series; `undefined` where there is none. */
interface HeldHour {
  readonly chunks: Map<number, SealedChunk | undefined>;
  sizeBytes: number;
}

/**
 * Caches compressed chunks, because pages query the same hours repeatedly and fetching a chunk
 * costs ten times as much as decoding it. Above `sizeBytesMax`, the least recently used hours are
 * evicted.
 */
export class SealedCache {
  readonly #sizeBytesMax: number;
  readonly #hours = new Map<number, HeldHour>();
  #sizeBytes = 0;
  /** Incremented on sealing, to invalidate reads that started earlier. */
  #version = 0;

  constructor(sizeBytesMax: number) {
    this.#sizeBytesMax = sizeBytesMax;
  }

  get version(): number {
    return this.#version;
  }

  /** The cached chunks, and the series with an uncached hour. */
  find({ seriesIds, first, end }: SeriesHours): { held: SealedChunk[]; missing: Set<number> } {
    const held: SealedChunk[] = [];
    const missing = new Set<number>();
    for (let hour = first; hour < end; hour++) {
      const chunks = this.#touch(hour).chunks;
      for (const seriesId of seriesIds) {
        const chunk = chunks.get(seriesId);
        if (chunk !== undefined) held.push(chunk);
        else if (!chunks.has(seriesId)) missing.add(seriesId);
      }
    }
    if (missing.size === 0) return { held, missing };
    return { held: held.filter(({ seriesId }) => !missing.has(seriesId)), missing };
  }

  /**
   * Caches the complete set of chunks for some hours.
   * @param version from before the read; the chunks are discarded if sealing has changed it
   */
  put(
    { seriesIds, first, end }: SeriesHours,
    chunks: readonly SealedChunk[],
    version: number,
  ): void {
    if (version !== this.#version) return;
    for (let hour = first; hour < end; hour++) {
      const held = this.#touch(hour);
      for (const id of seriesIds) this.#set(held, id, undefined);
    }
    for (const chunk of chunks) {
      this.#set(this.#touch(chunk.startMs / HOUR_MS), chunk.seriesId, chunk);
    }
    this.#letGo();
  }

  /** Invalidates a chunk that was sealed again. */
  forget(hour: number, seriesId: number): void {
    this.#version += 1;
    const held = this.#hours.get(hour);
    if (held === undefined || !held.chunks.has(seriesId)) return;
    this.#grow(held, -sizeOf(held.chunks.get(seriesId)));
    held.chunks.delete(seriesId);
  }

  /** Call after deleting chunks, or if it is unknown which were sealed. */
  clear(): void {
    this.#version += 1;
    this.#hours.clear();
    this.#sizeBytes = 0;
  }

  /** Marks the hour as most recently used. */
  #touch(hour: number): HeldHour {
    const held = this.#hours.get(hour) ?? { chunks: new Map(), sizeBytes: 0 };
    this.#hours.delete(hour);
    this.#hours.set(hour, held);
    return held;
  }

  #set(held: HeldHour, seriesId: number, chunk: SealedChunk | undefined): void {
    const before = held.chunks.has(seriesId) ? sizeOf(held.chunks.get(seriesId)) : 0;
    held.chunks.set(seriesId, chunk);
    this.#grow(held, sizeOf(chunk) - before);
  }

  #grow(held: HeldHour, bytes: number): void {
    held.sizeBytes += bytes;
    this.#sizeBytes += bytes;
  }

  #letGo(): void {
    for (const [hour, { sizeBytes }] of this.#hours) {
      if (this.#sizeBytes <= this.#sizeBytesMax) return;
      this.#sizeBytes -= sizeBytes;
      this.#hours.delete(hour);
    }
  }
}

/** Counts timestamps for each series, although most series share them. */
function sizeOf(chunk: SealedChunk | undefined): number {
  return ENTRY_BYTES + (chunk === undefined ? 0 : (chunk.times?.length ?? 0) + chunk.data.length);
}
