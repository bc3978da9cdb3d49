import type { SeriesFrame } from '../../storage/sample-store';

interface Moment {
  readonly atMs: number;
  readonly ids: number[];
  readonly values: number[];
}

/** A line whose series is not known yet. */
export interface UnresolvedLine {
  /** One character per byte (Latin-1). */
  readonly name: string;
  readonly atMs: number;
  readonly value: number;
}

/** Lines that are to be written together. */
export class LineBatch {
  readonly unresolved: UnresolvedLine[] = [];
  readonly #moments = new Map<number, Moment>();
  #moment: Moment | undefined;
  #size = 0;

  get size(): number {
    return this.#size + this.unresolved.length;
  }

  add(id: number, atMs: number, value: number): void {
    if (this.#moment?.atMs !== atMs) this.#moment = this.#momentOf(atMs);
    this.#moment.ids.push(id);
    this.#moment.values.push(value);
    this.#size += 1;
  }

  frames(): SeriesFrame[] {
    return [...this.#moments.values()].map(({ atMs, ids, values }) => ({
      atMs,
      seriesIds: Uint32Array.from(ids),
      values: Float64Array.from(values),
    }));
  }

  #momentOf(atMs: number): Moment {
    const moment = this.#moments.get(atMs) ?? { atMs, ids: [], values: [] };
    this.#moments.set(atMs, moment);
    return moment;
  }
}
