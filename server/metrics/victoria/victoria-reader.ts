import type { Clock } from '@/common/base/clock';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import type { SeriesRow } from '@/common/metrics/range';
import {
  mergeSamples,
  NO_SAMPLES,
  normalizeSamples,
  type Samples,
} from '@/common/metrics/series/samples';
import { STALE_MARKER } from '@/common/metrics/series/stale-marker';
import { NO_ROLL_UPS, type RollUps, rollUpColumns } from '@/common/metrics/series/week-roll-ups';
import type { Sql } from '@/server/db/database';
import { AGGREGATES, MARKERS, partName } from './series-names';
import { findSeriesNames, type SeriesName } from './series-store';
import { slices } from './slices';
import type { Points, VictoriaClient } from './victoria-client';

/** Series × hours per request, which limits the size of a response. */
const RAW_HOURS_AT_ONCE = 1_000;
const ROLL_UP_HOURS_AT_ONCE = 20_000;
/** How far before its last active day a series' last sample is searched for. */
const LAST_SAMPLE_DAYS = 30;

type LastSample = Pick<SeriesRow, 'lastMs' | 'lastValue'>;
type Aggregate = (typeof AGGREGATES)[number];
type Hour = Record<Aggregate | 'hour', number>;

interface VictoriaReaderDeps {
  readonly database: Sql;
  readonly client: VictoriaClient;
  readonly clock: Clock;
  readonly retentionMs: number;
}

/** Reads series by ID from VictoriaMetrics. */
export class VictoriaReader {
  readonly #deps: VictoriaReaderDeps;

  constructor(deps: VictoriaReaderDeps) {
    this.#deps = deps;
  }

  /** Samples in [fromMs, toMs), with markers. */
  async raw(ids: readonly number[], fromMs: number, toMs: number): Promise<Map<number, Samples>> {
    const { database, client } = this.#deps;
    const [startMs, endMs] = this.#retained(fromMs, toMs);
    const found = new Map<number, Samples>();
    const hours = Math.max(1, (endMs - startMs) / HOUR_MS);
    for (const some of slices(await findSeriesNames(database, ids), RAW_HOURS_AT_ONCE / hours)) {
      const names = some.flatMap(({ name }) => [name, partName(name, 'marker')]);
      const points = await client.export(names, startMs, endMs);
      for (const { id, name } of some) {
        const { times, values } = samplesOf(points.get(partName(name, 'marker')));
        const markers = { times, values: values.map((index) => MARKERS[index] ?? STALE_MARKER) };
        found.set(id, mergeSamples(samplesOf(points.get(name)), markers));
      }
    }
    return found;
  }

  /** Aggregates raw samples in VictoriaMetrics, and adds the hours that were copied as rollups. */
  async rollUps(ids: readonly number[], first: number, end: number): Promise<Map<number, RollUps>> {
    const [fromMs, toMs] = this.#retained(first * HOUR_MS, end * HOUR_MS);
    const found = new Map(ids.map((id) => [id, NO_ROLL_UPS]));
    if (toMs <= fromMs) return found;
    const series = await findSeriesNames(this.#deps.database, ids);
    const spanMs = ROLL_UP_HOURS_AT_ONCE * HOUR_MS;
    for (const some of slices(series, spanMs / (toMs - fromMs))) {
      const names = some.map(({ name }) => name);
      const spans: Hour[][][] = [];
      for (let startMs = fromMs; startMs < toMs; startMs += spanMs) {
        spans.push(await this.#hours(names, startMs, Math.min(toMs, startMs + spanMs)));
      }
      for (const [place, { id }] of some.entries()) {
        found.set(id, rollUpColumns(spans.flatMap((span) => span[place] ?? [])));
      }
    }
    return found;
  }

  async last(ids: readonly number[]): Promise<Map<number, LastSample>> {
    const { database, clock } = this.#deps;
    const series = await findSeriesNames(database, ids);
    const found = await this.#lastWithin(series, Math.round(clock.wallMs()) - HOUR_MS, 2 * HOUR_MS);
    const inactive = series.filter(({ id }) => !found.has(id));
    // One request covers all series that ended in the same period.
    const periodOf = ({ liveDay }: SeriesName): number => Math.floor(liveDay / LAST_SAMPLE_DAYS);
    for (const period of new Set(inactive.map(periodOf))) {
      const some = inactive.filter((one) => periodOf(one) === period);
      const fromMs = (period - 1) * LAST_SAMPLE_DAYS * DAY_MS;
      const older = await this.#lastWithin(some, fromMs, (2 * LAST_SAMPLE_DAYS + 1) * DAY_MS);
      for (const [id, last] of older) found.set(id, last);
    }
    return found;
  }

  async #lastWithin(
    series: readonly SeriesName[],
    fromMs: number,
    widthMs: number,
  ): Promise<Map<number, LastSample>> {
    const parts = ['raw', 'marker', 'last'] as const;
    const names = series.flatMap(({ name }) => parts.map((part) => partName(name, part)));
    const rows = await this.#deps.client.aggregate(names, ['tlast', 'last'], {
      fromMs,
      widthMs,
      count: 1,
    });
    const results = new Map(rows.map((row) => [`${row.aggregate} ${row.name}`, row.values[0]]));
    const found = new Map<number, LastSample>();
    for (const { id, name } of series) {
      const [rawMs = 0, markerMs = 0, hourMs = 0] = parts.map((part) =>
        Math.round((results.get(`tlast ${partName(name, part)}`) ?? 0) * 1000),
      );
      const [raw = null, , copied = null] = parts.map((part) =>
        results.get(`last ${partName(name, part)}`),
      );
      if (rawMs > markerMs) found.set(id, { lastMs: rawMs, lastValue: raw });
      else if (markerMs > 0) found.set(id, { lastMs: markerMs, lastValue: null });
      else if (hourMs > 0) found.set(id, { lastMs: hourMs + HOUR_MS - 1, lastValue: copied });
    }
    return found;
  }

  /** The hours of each name, oldest first. Of two for the same hour, that with more samples wins. */
  async #hours(names: readonly string[], fromMs: number, toMs: number): Promise<Hour[][]> {
    const { client } = this.#deps;
    const windows = { fromMs, widthMs: HOUR_MS, count: (toMs - fromMs) / HOUR_MS };
    const [rows, copied] = await Promise.all([
      client.aggregate(names, AGGREGATES, windows),
      client.export(
        names.flatMap((name) => AGGREGATES.map((part) => partName(name, part))),
        fromMs,
        toMs,
      ),
    ]);
    const computed = new Map(
      rows.map((row) => [partName(row.name, row.aggregate as Aggregate), row]),
    );
    return names.map((name) => {
      const all = [...hoursOf(name, computed), ...hoursOf(name, copied)];
      all.sort((a, b) => a.hour - b.hour || b.count - a.count);
      return all.filter(({ hour }, place) => hour !== all[place - 1]?.hour);
    });
  }

  /** Limits a range to the whole hours that can have samples. */
  #retained(fromMs: number, toMs: number): [fromMs: number, toMs: number] {
    const { clock, retentionMs } = this.#deps;
    const nowMs = clock.wallMs();
    const firstMs = Math.floor((nowMs - retentionMs) / HOUR_MS) * HOUR_MS;
    const endMs = (Math.floor(nowMs / HOUR_MS) + 2) * HOUR_MS;
    return [Math.max(fromMs, firstMs, 0), Math.min(toMs, endMs)];
  }
}

function samplesOf(points: Points | undefined): Samples {
  if (points === undefined) return NO_SAMPLES;
  return normalizeSamples({
    times: new Float64Array(points.times),
    values: new Float64Array(points.values),
  });
}

/** Omits hours that lack an aggregate, as during a copy. */
function hoursOf(name: string, columns: ReadonlyMap<string, Points>): Hour[] {
  const hours = new Map<number, Partial<Hour>>();
  for (const aggregate of AGGREGATES) {
    const { times = [], values = [] } = columns.get(partName(name, aggregate)) ?? {};
    for (const [index, atMs] of times.entries()) {
      const hour = Math.round(atMs / HOUR_MS);
      const found = hours.get(hour) ?? { hour };
      found[aggregate] = values[index] as number;
      hours.set(hour, found);
    }
  }
  return [...hours.values()].filter((hour): hour is Hour =>
    AGGREGATES.every((aggregate) => aggregate in hour),
  );
}
