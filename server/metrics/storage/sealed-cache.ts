import { HOUR_MS } from './open-samples';
import type { SealedChunk } from './sealed-samples';

/** Beside a chunk's bytes, what it takes in memory. */
const ENTRY_BYTES = 160;

/** Some series from hour `first` to before `end`, both counted since the epoch. */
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
 * Sealed chunks that were read, as they are in the database: pages ask for the same hours again and
 * again, and to bring a chunk from there costs ten times what it takes to unpack it. Beyond
 * `sizeBytesMax` the hours asked for longest ago go.
 */
export class SealedCache {
  readonly #sizeBytesMax: number;
  readonly #hours = new Map<number, HeldHour>();
  #sizeBytes = 0;
  /** Grows when something was sealed: what was read before may be of the time before it. */
  #version = 0;

  constructor(sizeBytesMax: number) {
    this.#sizeBytesMax = sizeBytesMax;
  }

  get version(): number {
    return this.#version;
  }

  /** What is known, and the series of which some hour is not. */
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
   * Takes in what was read of some hours: these chunks, and no others.
   * @param version from before they were read; when something was sealed since, they are not kept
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

  /** Another chunk was sealed in its place. */
  forget(hour: number, seriesId: number): void {
    this.#version += 1;
    const held = this.#hours.get(hour);
    if (held === undefined || !held.chunks.has(seriesId)) return;
    this.#grow(held, -sizeOf(held.chunks.get(seriesId)));
    held.chunks.delete(seriesId);
  }

  /** Chunks were deleted, or it is not known which were sealed. */
  clear(): void {
    this.#version += 1;
    this.#hours.clear();
    this.#sizeBytes = 0;
  }

  /** From now on the hour counts as asked for last. */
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

/** Times count for each series, though most share them. */
function sizeOf(chunk: SealedChunk | undefined): number {
  return ENTRY_BYTES + (chunk === undefined ? 0 : (chunk.times?.length ?? 0) + chunk.data.length);
}
