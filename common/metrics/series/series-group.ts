import {
  columnOf,
  GROUP,
  joinGroup,
  packSeries,
  packTimes,
  splitGroup,
  unpackSeries,
  unpackTimes,
} from './group-codec';
import type { Samples } from './samples';

const NOTHING = new Uint8Array(0);
const NO_TIMES = new Float64Array(0);

/**
 * A mutable hour of a series group. Untouched series stay encoded, so a late sample re-encodes only
 * its own series and corruption does not spread.
 */
export class SeriesGroup {
  /** Time columns; empty if no longer referenced. */
  readonly #columns: Float64Array[];
  /** Per series; empty if it has no samples. */
  readonly #parts: Uint8Array[];

  /** @throws {ChunkError} if the time columns, which every series needs, are corrupt */
  constructor(packed?: Uint8Array) {
    const parts = packed && splitGroup(packed);
    this.#columns = parts === undefined ? [] : unpackTimes(parts.times);
    this.#parts = parts === undefined ? Array(GROUP).fill(NOTHING) : [...parts.values];
  }

  get isEmpty(): boolean {
    return this.#parts.every(({ length }) => length === 0);
  }

  /** @throws {ChunkError} when it is damaged */
  get(place: number): Samples | undefined {
    const part = this.#parts[place];
    return part === undefined || part.length === 0 ? undefined : unpackSeries(part, this.#columns);
  }

  /** @param samples as `encodeChunk` takes them */
  set(place: number, { times, values }: Samples): void {
    this.delete(place);
    const same = this.#columns.findIndex((column) => isSame(column, times));
    const free = same === -1 ? this.#columns.findIndex(({ length }) => length === 0) : same;
    const column = free === -1 ? this.#columns.length : free;
    this.#columns[column] = times;
    this.#parts[place] = packSeries(values, column);
  }

  /** @returns whether it had any samples */
  delete(place: number): boolean {
    const part = this.#parts[place];
    if (part === undefined || part.length === 0) return false;
    this.#parts[place] = NOTHING;
    const column = columnOf(part);
    const isUsed = this.#parts.some((other) => other.length > 0 && columnOf(other) === column);
    if (!isUsed && column < this.#columns.length) this.#columns[column] = NO_TIMES;
    return true;
  }

  pack(): Uint8Array {
    return joinGroup({ times: packTimes(this.#columns), values: this.#parts });
  }
}

function isSame(one: Float64Array, other: Float64Array): boolean {
  if (one.length !== other.length) return false;
  for (let index = 0; index < one.length; index++) if (one[index] !== other[index]) return false;
  return true;
}
