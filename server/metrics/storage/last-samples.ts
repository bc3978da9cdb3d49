import type { SeriesRow } from '@/common/metrics/range';
import { isMarker } from '@/common/metrics/series/stale-marker';
import type { Database } from '@/server/db/database';
import { HOUR_MS, type OpenSamples } from './open-samples';
import { readLastRollUps } from './sealed-roll-ups';
import { readSealed } from './sealed-samples';
import type { SeriesRecord } from './series-index';

interface LastSample {
  readonly atMs: number;
  readonly value: number;
}

interface Moments {
  readonly nowMs: number;
  /** Before it there are only roll-ups. */
  readonly fineFromMs: number;
}

/** Adds the latest sample to each listed series. */
export async function withLastSamples(
  database: Database,
  open: OpenSamples,
  series: readonly SeriesRecord[],
  moments: Moments,
): Promise<SeriesRow[]> {
  const ids = series.map(({ id }) => id);
  const lasts = await lastSamples(database, open, ids, moments);
  return series.map(({ id, ...record }) => {
    const last = lasts.get(id);
    return {
      seriesId: id,
      ...record,
      lastMs: last?.atMs ?? null,
      lastValue: last === undefined || isMarker(last.value) ? null : last.value,
    };
  });
}

/**
 * The latest sample of each non-empty series, usually from memory. For other series, including
 * backfill-only ones, the newest roll-up gives the hour and value, and the raw samples give the
 * time. If they have expired, the time is the end of the hour.
 */
async function lastSamples(
  database: Database,
  open: OpenSamples,
  seriesIds: readonly number[],
  { nowMs, fineFromMs }: Moments,
): Promise<Map<number, LastSample>> {
  const found = new Map<number, LastSample>();
  const unsure: number[] = [];
  for (const id of seriesIds) {
    const last = open.last(id);
    if (last !== undefined) found.set(id, last);
    if (last === undefined || last.atMs < nowMs - HOUR_MS) unsure.push(id);
  }
  for (const [id, last] of await lastSealed(database, unsure, fineFromMs)) {
    if (last.atMs > (found.get(id)?.atMs ?? 0)) found.set(id, last);
  }
  return found;
}

async function lastSealed(
  database: Database,
  seriesIds: readonly number[],
  fineFromMs: number,
): Promise<Map<number, LastSample>> {
  const found = new Map<number, LastSample>();
  const byHour = new Map<number, number[]>();
  for (const { seriesId, hour, last } of await readLastRollUps(database, seriesIds, ignore)) {
    const endMs = (hour + 1) * HOUR_MS;
    found.set(seriesId, { atMs: endMs - 1, value: last });
    if (endMs > fineFromMs) byHour.set(hour, [...(byHour.get(hour) ?? []), seriesId]);
  }
  for (const [hour, ids] of byHour) {
    const hours = { seriesIds: ids, first: hour, end: hour + 1 };
    for (const [id, { times, values }] of await readSealed(database, hours, ignore)) {
      const [atMs, value] = [times.at(-1), values.at(-1)];
      if (atMs !== undefined && value !== undefined) found.set(id, { atMs, value });
    }
  }
  return found;
}

/** Damage is reported by ordinary sample reads. */
function ignore(): void {}
