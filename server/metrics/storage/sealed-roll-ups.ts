import type { HourRollUp } from '@/common/metrics/series/roll-up';
import {
  copyOfRollUps,
  createWeekBuffer,
  firstHourOf,
  NO_ROLL_UPS,
  packRollUps,
  type RollUps,
  rollUpColumns,
  rollUpsWithin,
  type SeriesRollUps,
  unpackRollUps,
  weekOf,
  withRollUp,
} from '@/common/metrics/series/week-roll-ups';
import type { Sql } from '@/server/db/database';
import { joinBytes } from './joined-bytes';
import { keyRanges } from './key-ranges';
import { readLastLegacyHours, readLegacyHours } from './legacy-hours';
import { HOUR_MS } from './open-samples';
import type { SeriesHours } from './sealed-cache';
import type { DamageReport } from './sealed-samples';

export interface SeriesHour extends HourRollUp {
  readonly seriesId: number;
}

/** A series' latest rolled-up hour. */
type LastHour = Pick<SeriesHour, 'seriesId' | 'hour' | 'last'>;

interface WeekRow {
  readonly seriesId: number;
  readonly week: number;
  readonly data: Uint8Array;
}

/**
 * Yields unordered roll-ups without duplicates, at most one week of one series at a time. Each part
 * is valid until the next: a year of 100 series has 876,000 hours, too many for an object each.
 */
export async function readRollUps(
  sql: Sql,
  hours: SeriesHours,
  onDamage: DamageReport,
): Promise<Iterable<SeriesRollUps>> {
  if (hours.seriesIds.length === 0) return [];
  // Read legacy rows first, so that one migrated meanwhile is seen twice rather than missed.
  const lone = await readLegacyHours(sql, hours);
  const weeks = await readWeeks(sql, hours);
  const found = unpacked(weeks, hours, onDamage);
  return lone.length === 0 ? found : withLegacyHours(found, lone);
}

/** Like `readRollUps`, as copies by series for `joinRollUps`. */
export async function readRollUpParts(
  sql: Sql,
  hours: SeriesHours,
  onDamage: DamageReport,
): Promise<Map<number, RollUps[]>> {
  const parts = new Map(hours.seriesIds.map((id): [number, RollUps[]] => [id, []]));
  for (const { seriesId, rollUps } of await readRollUps(sql, hours, onDamage))
    parts.get(seriesId)?.push(copyOfRollUps(rollUps));
  return parts;
}

/** The newest rolled-up hour of each series that has any, and its last value. */
export async function readLastRollUps(
  sql: Sql,
  seriesIds: readonly number[],
  onDamage: DamageReport,
): Promise<Iterable<LastHour>> {
  if (seriesIds.length === 0) return [];
  const found = new Map<number, LastHour>(
    (await readLastLegacyHours(sql, seriesIds)).map((one) => [one.seriesId, one]),
  );
  const { rows } = await sql.query<WeekRow>(
    `SELECT w.* FROM unnest($1::int[]) AS s(id) CROSS JOIN LATERAL (
       SELECT "seriesId", week, data FROM "SampleWeek" WHERE "seriesId" = s.id ORDER BY week DESC LIMIT 1
     ) w`,
    [seriesIds],
  );
  for (const row of rows) {
    const { hours, last } = unpackedWeek(row, onDamage);
    const hour = hours.at(-1) ?? -1;
    const { seriesId } = row;
    if (hour >= (found.get(seriesId)?.hour ?? 0)) {
      found.set(seriesId, { seriesId, hour, last: last.at(-1) as number });
    }
  }
  return found.values();
}

/**
 * Merges hours into weekly rows. An existing hour is replaced unless it covers more samples, which
 * happens when late samples arrive after the size limit deleted the originals.
 */
export async function writeRollUps(
  sql: Sql,
  hours: readonly SeriesHour[],
  onDamage: DamageReport,
): Promise<void> {
  if (hours.length === 0) return;
  const seriesIds = [...new Set(hours.map(({ seriesId }) => seriesId))];
  const numbers = hours.map(({ hour }) => hour);
  const [first, end] = [Math.min(...numbers), Math.max(...numbers) + 1];
  const weeks = new Map<string, { seriesId: number; week: number; rollUps: RollUps }>();
  for (const row of await readWeeks(sql, { seriesIds, first, end })) {
    const { seriesId, week } = row;
    weeks.set(`${seriesId}/${week}`, { seriesId, week, rollUps: unpackedWeek(row, onDamage) });
  }
  for (const { seriesId, hour, ...rollUp } of hours) {
    const week = weekOf(hour);
    const before = weeks.get(`${seriesId}/${week}`)?.rollUps ?? NO_ROLL_UPS;
    if (rollUp.count < (before.count[before.hours.indexOf(hour)] ?? 0)) continue;
    const rollUps = withRollUp(before, hour, rollUp);
    weeks.set(`${seriesId}/${week}`, { seriesId, week, rollUps });
  }
  const rows = [...weeks.values()];
  const { bytes, starts, lengths } = joinBytes(rows.map(({ rollUps }) => packRollUps(rollUps)));
  await sql.query(
    `INSERT INTO "SampleWeek" ("seriesId", week, data)
     SELECT w."seriesId", w.week, substring($5::bytea FROM w.start FOR w.length)
     FROM unnest($1::int[], $2::int[], $3::int[], $4::int[]) AS w("seriesId", week, start, length)
     ON CONFLICT ("seriesId", week) DO UPDATE SET data = excluded.data`,
    [
      rows.map(({ seriesId }) => seriesId),
      rows.map(({ week }) => week),
      ...[starts, lengths],
      bytes,
    ],
  );
}

interface JoinedWeeks {
  readonly seriesIds: readonly number[] | null;
  readonly weeks: readonly number[];
  readonly lengths: readonly number[];
  readonly data: Uint8Array;
}

/** Fetches one aggregated row, because transferring thousands takes longer than decoding them. */
async function readWeeks(
  sql: Sql,
  { seriesIds, first, end }: SeriesHours,
): Promise<readonly WeekRow[]> {
  const { rows } = await sql.query<JoinedWeeks>(
    `SELECT array_agg("seriesId") AS "seriesIds", array_agg(week) AS weeks,
       array_agg(octet_length(data)) AS lengths, string_agg(data, '') AS data
     FROM ${keyRanges('SampleWeek', 'seriesId', 'week')}`,
    [seriesIds, weekOf(first), weekOf(end - 1)],
  );
  const [joined] = rows;
  if (!joined?.seriesIds) return [];
  const { weeks, lengths, data } = joined;
  let start = 0;
  return joined.seriesIds.map((seriesId, index) => {
    const part = data.subarray(start, start + (lengths[index] as number));
    start += part.length;
    return { seriesId, week: weeks[index] as number, data: part };
  });
}

function* unpacked(
  weeks: readonly WeekRow[],
  { first, end }: SeriesHours,
  onDamage: DamageReport,
): Generator<SeriesRollUps> {
  const roomFor = createWeekBuffer();
  for (const row of weeks) {
    yield {
      seriesId: row.seriesId,
      rollUps: rollUpsWithin(unpackedWeek(row, onDamage, roomFor), first, end),
    };
  }
}

function unpackedWeek(
  { seriesId, week, data }: WeekRow,
  onDamage: DamageReport,
  roomFor?: (length: number) => RollUps,
): RollUps {
  try {
    return unpackRollUps(data, roomFor);
  } catch (error) {
    onDamage({ seriesId, startMs: firstHourOf(week) * HOUR_MS, error });
    return NO_ROLL_UPS;
  }
}

/** Adds the legacy hours that were not migrated meanwhile. */
function* withLegacyHours(
  weeks: Iterable<SeriesRollUps>,
  lone: readonly SeriesHour[],
): Generator<SeriesRollUps> {
  const moved = new Set<string>();
  for (const week of weeks) {
    for (const hour of week.rollUps.hours) moved.add(`${week.seriesId}/${hour}`);
    yield week;
  }
  const left = new Map<number, SeriesHour[]>();
  for (const one of lone) {
    const { seriesId, hour } = one;
    if (moved.has(`${seriesId}/${hour}`)) continue;
    const some = left.get(seriesId);
    if (some === undefined) left.set(seriesId, [one]);
    else some.push(one);
  }
  for (const [seriesId, some] of left) yield { seriesId, rollUps: rollUpColumns(some) };
}
