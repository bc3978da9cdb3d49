import type { Sql } from '@/server/db/database';
import type { SeriesHours } from './sealed-cache';
import type { SeriesHour } from './sealed-roll-ups';

/**
 * Roll-ups from before those of a week were one row: a row for each hour. They are read where they lie, and
 * move to their weeks little by little. To convert all at once would have a server with a year of 100 nodes start
 * hours later.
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
