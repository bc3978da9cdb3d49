import { AppError } from '@/common/base/errors';
import type { Range, RangeQuery, RangeSeries } from '@/common/metrics/range';
import { copyOfSamples, NO_SAMPLES, type Samples, within } from '@/common/metrics/series/samples';
import { hasMarkers, withoutMarkers } from '@/common/metrics/series/stale-marker';
import { joinRollUps, type RollUps, rollUpSamples } from '@/common/metrics/series/week-roll-ups';
import type { Database } from '@/server/db/database';
import { Buckets, type Grid, gridOf } from './buckets';
import { findChunks } from './find-chunks';
import { HOUR_MS, type OpenSamples } from './open-samples';
import type { SealedCache } from './sealed-cache';
import { readRollUpParts, readRollUps } from './sealed-roll-ups';
import {
  ChunkUnpacker,
  chunksBySeries,
  type DamageReport,
  isDecimalChunk,
  type SealedChunk,
} from './sealed-samples';
import type { SeriesIndex, SeriesRecord } from './series-index';

const SERIES_PER_QUERY_MAX = 1_000;

/** Maximum chunks or roll-up hours per statement, which determines the series per batch. */
const CHUNKS_AT_ONCE = 4_000;
const HOURS_AT_ONCE = 400_000;

/** Ranges of at least this length use roll-ups if buckets are an hour or wider. */
const LONG_MS = 48 * HOUR_MS;

/** Queries end here, far beyond any sample, so that hours since the epoch fit in 32 bits. */
const TIME_MS_MAX = 2 ** 52;

export interface RangeReaderDeps {
  readonly database: Database;
  readonly index: SeriesIndex;
  readonly open: OpenSamples;
  readonly cache: SealedCache;
  readonly onDamage: DamageReport;
}

/** Serves range queries from open samples, sealed chunks and roll-ups. */
export class RangeReader {
  readonly #deps: RangeReaderDeps;

  constructor(deps: RangeReaderDeps) {
    this.#deps = deps;
  }

  /** @param fineFromMs before this moment there are only roll-ups. */
  async read(query: RangeQuery, fineFromMs: number): Promise<Range> {
    const found = await this.#deps.index.find(query.nodeId, query.select);
    return readRange(found, query, fineFromMs, (part, grid, isRolledUp) =>
      isRolledUp ? this.#fromHours(part, grid) : this.#fine(part, grid),
    );
  }

  /** Samples in [fromMs, toMs) by series, without markers. */
  async samples(
    seriesIds: readonly number[],
    fromMs: number,
    toMs: number,
  ): Promise<Map<number, Samples>> {
    const found = new Map<number, Samples>();
    let place = 0;
    for (const samples of await this.each(seriesIds, fromMs, toMs)) {
      found.set(
        seriesIds[place] as number,
        copyOfSamples(withoutMarkers(within(samples, fromMs, toMs))),
      );
      place += 1;
    }
    return found;
  }

  /**
   * Yields samples series by series in ID order, each valid until the next. It may include samples
   * outside the range from the same hours.
   * Open samples are copied before sealed ones are read, so that concurrent sealing loses none.
   */
  async each(
    seriesIds: readonly number[],
    fromMs: number,
    toMs: number,
  ): Promise<Iterable<Samples>> {
    const open = seriesIds.map((id) => this.#deps.open.samples(id, fromMs, toMs));
    const chunks = await findChunks({ seriesIds, fromMs, toMs }, this.#deps);
    return this.#unpacked(seriesIds, open, chunksBySeries(chunks));
  }

  /** Hours with open samples are rolled up now. */
  async rollUps(
    seriesIds: readonly number[],
    first: number,
    end: number,
  ): Promise<ReadonlyMap<number, RollUps>> {
    const touched = this.#touchedHours(seriesIds, first * HOUR_MS, end * HOUR_MS);
    const fresh =
      touched === undefined ? [] : await this.samples(seriesIds, touched.firstMs, touched.endMs);
    const { database, onDamage } = this.#deps;
    const parts = await readRollUpParts(database, { seriesIds, first, end }, onDamage);
    for (const [id, samples] of fresh) parts.get(id)?.push(rollUpSamples(samples));
    return new Map(Array.from(parts, ([id, some]) => [id, joinRollUps(some)]));
  }

  *#unpacked(
    seriesIds: readonly number[],
    open: readonly Samples[],
    sealed: ReadonlyMap<number, readonly SealedChunk[]>,
  ): Generator<Samples> {
    const unpacker = new ChunkUnpacker(this.#deps.onDamage);
    for (let place = 0; place < seriesIds.length; place++) {
      const recent = open[place] ?? NO_SAMPLES;
      const chunks = sealed.get(seriesIds[place] as number) ?? [];
      const room = unpacker.unpack(chunks);
      if (recent.times.length > 0) {
        const added = room.add(recent.times.length);
        added.times.set(recent.times);
        added.values.set(recent.values);
      }
      const { times, values } = room.merged();
      yield { times, values, isMarkerFree: chunks.every(isDecimalChunk) && !hasMarkers(recent) };
    }
  }

  async #fine(series: readonly SeriesRecord[], grid: Grid): Promise<Buckets[]> {
    const fromMs = grid.firstMs;
    const ids = series.map(({ id }) => id);
    const found: Buckets[] = [];
    for (const samples of await this.each(ids, fromMs, fromMs + grid.stepMs * grid.buckets)) {
      const buckets = new Buckets(grid);
      buckets.addSamples(withoutMarkers(samples));
      found.push(buckets);
    }
    return found;
  }

  /**
   * Uses roll-ups, except for hours with open samples. Those are merged with the sealed samples,
   * because adding them to the roll-up would count duplicates twice.
   */
  async #fromHours(series: readonly SeriesRecord[], grid: Grid): Promise<Buckets[]> {
    const seriesIds = series.map(({ id }) => id);
    const fromMs = grid.firstMs;
    const toMs = fromMs + grid.stepMs * grid.buckets;
    const touched = this.#touchedHours(seriesIds, fromMs, toMs);
    const fresh =
      touched === undefined
        ? new Map<number, Samples>()
        : await this.samples(seriesIds, touched.firstMs, touched.endMs);
    const first = Math.floor(fromMs / HOUR_MS);
    const hours = { seriesIds, first, end: Math.ceil(toMs / HOUR_MS) };
    const rolledUp = await readRollUps(this.#deps.database, hours, this.#deps.onDamage);
    const buckets = new Map(seriesIds.map((id) => [id, new Buckets(grid)]));
    const replaced = new Map<number, Set<number>>();
    for (const [id, samples] of fresh) {
      const rollUps = rollUpSamples(samples);
      replaced.set(id, new Set(rollUps.hours));
      buckets.get(id)?.addRollUps(rollUps);
    }
    for (const { seriesId, rollUps } of rolledUp) {
      buckets.get(seriesId)?.addRollUps(rollUps, replaced.get(seriesId));
    }
    return [...buckets.values()];
  }

  /** From the first to the last hour in which any of the series has open samples. */
  #touchedHours(
    seriesIds: readonly number[],
    fromMs: number,
    toMs: number,
  ): { firstMs: number; endMs: number } | undefined {
    let first = Number.POSITIVE_INFINITY;
    let last = Number.NEGATIVE_INFINITY;
    for (const id of seriesIds) {
      const { times } = this.#deps.open.samples(id, fromMs, toMs);
      if (times.length === 0) continue;
      first = Math.min(first, times[0] as number);
      last = Math.max(last, times.at(-1) as number);
    }
    if (first > last) return undefined;
    const firstMs = Math.floor(first / HOUR_MS) * HOUR_MS;
    return { firstMs, endMs: (Math.floor(last / HOUR_MS) + 1) * HOUR_MS };
  }
}

/** Chooses the grid and the resolution, and reads the series in bounded batches. */
export async function readRange(
  found: readonly SeriesRecord[],
  query: RangeQuery,
  fineFromMs: number,
  read: (part: readonly SeriesRecord[], grid: Grid, isRolledUp: boolean) => Promise<Buckets[]>,
): Promise<Range> {
  if (found.length > SERIES_PER_QUERY_MAX) {
    throw new AppError(
      'INVALID',
      `${found.length} series are selected, more than ${SERIES_PER_QUERY_MAX}: add labels to the selectors`,
    );
  }
  const { grid, resolution } = layOut(query, fineFromMs);
  const series: RangeSeries[] = [];
  const hours = Math.ceil((grid.stepMs * grid.buckets) / HOUR_MS) + 1;
  const isRolledUp = resolution === 'hours';
  const atOnce = isRolledUp ? HOURS_AT_ONCE : CHUNKS_AT_ONCE;
  const seriesAtOnce = Math.max(1, Math.floor(atOnce / hours));
  for (let start = 0; start < found.length; start += seriesAtOnce) {
    const part = found.slice(start, start + seriesAtOnce);
    const buckets = await read(part, grid, isRolledUp);
    for (const [place, { id, help: _, ...record }] of part.entries()) {
      series.push({ seriesId: id, ...record, ...(buckets[place] as Buckets).columns() });
    }
  }
  return { ...grid, resolution, series };
}

function layOut(
  query: RangeQuery,
  fineFromMs: number,
): { grid: Grid; resolution: Range['resolution'] } {
  const fromMs = Math.min(query.fromMs, TIME_MS_MAX);
  const toMs = Math.min(Math.max(query.toMs, fromMs + 1), TIME_MS_MAX + 1);
  const grid = gridOf(fromMs, toMs, query.points);
  const isOld = fromMs < fineFromMs;
  const isLong = toMs - fromMs > LONG_MS && grid.stepMs >= HOUR_MS;
  if (!isOld && !isLong) return { grid, resolution: 'samples' };
  return { grid: gridOf(fromMs, toMs, query.points, HOUR_MS), resolution: 'hours' };
}
