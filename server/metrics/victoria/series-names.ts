import type { Clock } from '@/common/base/clock';
import { DAY_MS } from '@/common/base/duration';
import { grouped } from '@/common/base/grouped';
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

export const NAME_LENGTH = 16;

/** A node's series have adjacent IDs. In pages, the garbage collector need not visit each name. */
const PAGE_BITS = 6;
const PAGE_SIZE = 2 ** PAGE_BITS;
/** Holds up to 6 million names in 130 MB. */
const PAGES_MAX = 100_000;

interface NamePage {
  /** Zeros for an unknown series. */
  readonly names: Buffer;
  readonly liveDays: Int32Array;
}

export function partName(name: string, part: Part): string {
  return part === 'raw' ? name : `${name}_${part}`;
}

/** Caches the names of the series that this server writes, and maintains their `liveDay`. */
export class WrittenNames {
  readonly #sql: Sql;
  readonly #clock: Clock;
  readonly #onReactivated: (nodeId: string) => void;
  readonly #pages = new Map<number, NamePage>();

  constructor(sql: Sql, clock: Clock, onReactivated: (nodeId: string) => void) {
    this.#sql = sql;
    this.#clock = clock;
    this.#onReactivated = onReactivated;
  }

  /** Loads the names for these samples. They stay available until the next call. */
  async activate(ids: readonly number[], times: readonly number[]): Promise<void> {
    if (this.#pages.size > PAGES_MAX) this.#pages.clear();
    const unknown = new Set(ids.filter((id) => this.#find(id) === undefined));
    for (const { id, name, liveDay } of await findSeriesNames(this.#sql, [...unknown])) {
      const { names, liveDays } = this.#page(id);
      names.write(name, (id % PAGE_SIZE) * NAME_LENGTH, NAME_LENGTH, 'latin1');
      liveDays[id % PAGE_SIZE] = liveDay;
    }
    for (const [day, due] of grouped(this.#dueDays(ids, times), ([, dueDay]) => dueDay)) {
      for (const some of slices(due, IDS_AT_ONCE))
        await this.#mark(
          some.map(([id]) => id),
          day,
        );
    }
  }

  /** @returns false for an unknown series */
  copyName(id: number, target: Uint8Array): boolean {
    const names = this.#find(id)?.names;
    if (names === undefined) return false;
    const start = (id % PAGE_SIZE) * NAME_LENGTH;
    for (let at = 0; at < NAME_LENGTH; at++) target[at] = names[start + at] as number;
    return true;
  }

  /** The new `liveDay` of each series whose stored one is older. */
  #dueDays(ids: readonly number[], times: readonly number[]): Map<number, number> {
    const due = new Map<number, number>();
    for (let at = 0; at < ids.length; at++) {
      const id = ids[at] as number;
      // Spreads the daily updates over 12 hours. Readers allow a day; see `liveDayOf`.
      const day = Math.floor(((times[at] as number) - ((id >>> 9) % 720) * 60_000) / DAY_MS);
      if (day > (this.#find(id)?.liveDays[id % PAGE_SIZE] ?? day))
        due.set(id, Math.max(day, due.get(id) ?? day));
    }
    return due;
  }

  /** The page of a known series. */
  #find(id: number): NamePage | undefined {
    const page = this.#pages.get(id >>> PAGE_BITS);
    return page?.names[(id % PAGE_SIZE) * NAME_LENGTH] ? page : undefined;
  }

  #page(id: number): NamePage {
    const page = this.#pages.get(id >>> PAGE_BITS) ?? {
      names: Buffer.alloc(PAGE_SIZE * NAME_LENGTH),
      liveDays: new Int32Array(PAGE_SIZE),
    };
    this.#pages.set(id >>> PAGE_BITS, page);
    return page;
  }

  async #mark(ids: readonly number[], day: number): Promise<void> {
    const yesterday = Math.floor(this.#clock.wallMs() / DAY_MS) - 1;
    const nodeIds = await raiseLiveDay(this.#sql, ids, day, yesterday);
    for (const id of ids) this.#page(id).liveDays[id % PAGE_SIZE] = day;
    for (const nodeId of nodeIds) this.#onReactivated(nodeId);
  }
}
