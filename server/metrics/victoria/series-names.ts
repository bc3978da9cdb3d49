import type { Clock } from '@/common/base/clock';
import { DAY_MS } from '@/common/base/duration';
import { STALE_MARKER, toStoredValue } from '@/common/metrics/series/stale-marker';
import type { Sql } from '@/server/db/database';
import { findSeriesNames, IDS_AT_ONCE, raiseLiveDay } from './series-store';
import { slices } from './slices';

export const AGGREGATES = ['min', 'max', 'sum', 'count', 'last'] as const;

/** The series in VictoriaMetrics that make up one of ours. Only copied history has aggregates. */
export type Part = 'raw' | 'marker' | (typeof AGGREGATES)[number];

/**
 * Markers are stored apart, as indexes into this list. Beside other values they would distort
 * aggregates and destroy the precision of their block.
 */
export const MARKERS: readonly number[] = [
  STALE_MARKER,
  ...[Number.NaN, Infinity, -Infinity].map(toStoredValue),
];

const CACHED_MAX = 3_000_000;

export function partName(name: string, part: Part): string {
  return part === 'raw' ? name : `${name}_${part}`;
}

/** Caches the names of the series that this server writes, and maintains their `liveDay`. */
export class WrittenNames {
  readonly #sql: Sql;
  readonly #clock: Clock;
  readonly #onReactivated: (nodeId: string) => void;
  readonly #names = new Map<number, string>();
  readonly #liveDays = new Map<number, number>();

  constructor(sql: Sql, clock: Clock, onReactivated: (nodeId: string) => void) {
    this.#sql = sql;
    this.#clock = clock;
    this.#onReactivated = onReactivated;
  }

  /**
   * @param newestMs the time of the newest sample by series ID
   * @returns names by ID, valid until the next call; unknown series have none
   */
  async activate(newestMs: ReadonlyMap<number, number>): Promise<ReadonlyMap<number, string>> {
    if (this.#names.size > CACHED_MAX) {
      this.#names.clear();
      this.#liveDays.clear();
    }
    const unknown = [...newestMs.keys()].filter((id) => !this.#names.has(id));
    for (const { id, name, liveDay } of await findSeriesNames(this.#sql, unknown)) {
      this.#names.set(id, name);
      this.#liveDays.set(id, liveDay);
    }
    const due = new Map<number, number[]>();
    for (const [id, atMs] of newestMs) {
      // Spreads the daily updates over 12 hours. Readers allow a day; see `liveDayOf`.
      const day = Math.floor((atMs - ((id >>> 9) % 720) * 60_000) / DAY_MS);
      if (day <= (this.#liveDays.get(id) ?? day)) continue;
      if (!due.has(day)) due.set(day, []);
      due.get(day)?.push(id);
    }
    for (const [day, ids] of due) {
      for (const some of slices(ids, IDS_AT_ONCE)) await this.#mark(some, day);
    }
    return this.#names;
  }

  async #mark(ids: readonly number[], day: number): Promise<void> {
    const yesterday = Math.floor(this.#clock.wallMs() / DAY_MS) - 1;
    const nodeIds = await raiseLiveDay(this.#sql, ids, day, yesterday);
    for (const id of ids) this.#liveDays.set(id, day);
    for (const nodeId of nodeIds) this.#onReactivated(nodeId);
  }
}
