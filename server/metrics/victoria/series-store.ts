import type { Sql } from '@/server/db/database';
import { slices } from './slices';

export const IDS_AT_ONCE = 5_000;

export interface SeriesName {
  readonly id: number;
  readonly name: string;
  readonly liveDay: number;
}

/**
 * A name is a hash of the node and the series key. The ID would not do: a restored database
 * assigns IDs again, which would attach stored samples to other series.
 */
export async function findSeriesNames(sql: Sql, ids: readonly number[]): Promise<SeriesName[]> {
  const found: SeriesName[] = [];
  for (const some of slices(ids, IDS_AT_ONCE)) {
    const { rows } = await sql.query<SeriesName>(
      `SELECT id, "liveDay",
         left(encode(sha256(convert_to("nodeId" || ' ' || key, 'UTF8')), 'hex'), 16) AS name
       FROM "Series" WHERE id = ANY($1::int[])`,
      [some],
    );
    found.push(...rows);
  }
  return found;
}

/** @returns the nodes of the series that had no samples since `activeDay` */
export async function raiseLiveDay(
  sql: Sql,
  ids: readonly number[],
  day: number,
  activeDay: number,
): Promise<string[]> {
  const { rows } = await sql.query<{ nodeId: string }>(
    `WITH marked AS (UPDATE "Series" SET "liveDay" = $2 WHERE id = ANY($1::int[]) AND "liveDay" < $2)
     SELECT DISTINCT "nodeId" FROM "Series"
     WHERE id = ANY($1::int[]) AND "liveDay" < $2 AND "liveDay" < $3`,
    [ids, day, activeDay],
  );
  return rows.map(({ nodeId }) => nodeId);
}
