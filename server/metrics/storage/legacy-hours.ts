import type { Sql } from '@/server/db/database';
import type { SeriesHours } from './sealed-cache';
import type { SeriesHour } from './sealed-roll-ups';

/**
 * Reads legacy roll-ups, which have one row per hour instead of per week. They are migrated
 * gradually, because converting a year of 100 nodes at once would delay startup by hours.
 */

export async function readLegacyHours(
  sql: Sql,
  { seriesIds, first, end }: SeriesHours,
): Promise<readonly SeriesHour[]> {
  const { rows } = await sql.query<SeriesHour>(
    `SELECT "seriesId", hour, min, max, sum, count, last FROM "SampleHour"
     WHERE "seriesId" = ANY($1::int[]) AND hour >= $2 AND hour < $3 ORDER BY "seriesId", hour`,
    [seriesIds, first, end],
  );
  return rows;
}

/** The newest of each series. */
export async function readLastLegacyHours(
  sql: Sql,
  seriesIds: readonly number[],
): Promise<readonly SeriesHour[]> {
  const { rows } = await sql.query<SeriesHour>(
    `SELECT h.* FROM unnest($1::int[]) AS s(id) CROSS JOIN LATERAL (
       SELECT * FROM "SampleHour" WHERE "seriesId" = s.id ORDER BY hour DESC LIMIT 1
     ) h`,
    [seriesIds],
  );
  return rows;
}
