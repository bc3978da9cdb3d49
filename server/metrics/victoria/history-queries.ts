import { HOUR_MS } from '@/common/base/duration';
import type { Sql } from '@/server/db/database';

/** What the embedded store has sealed. */
export interface SealedExtent {
  /** The hour after the last raw sample, or 0. */
  readonly endHour: number;
  readonly hasRollUps: boolean;
}

export async function findSealedExtent(sql: Sql): Promise<SealedExtent> {
  const { rows } = await sql.query<SealedExtent>(
    `SELECT greatest((SELECT max(hour) + 1 FROM "SampleGroup"),
         (SELECT max("endMs") / $1::int + 1 FROM "SampleChunk"), 0)::int AS "endHour",
       EXISTS (SELECT FROM "SampleWeek") OR EXISTS (SELECT FROM "SampleHour") AS "hasRollUps"`,
    [HOUR_MS],
  );
  return rows[0] as SealedExtent;
}

export async function findSeriesAfter(sql: Sql, afterId: number, limit: number): Promise<number[]> {
  const { rows } = await sql.query<{ id: number }>(
    'SELECT id FROM "Series" WHERE id > $1 ORDER BY id LIMIT $2',
    [afterId, limit],
  );
  return rows.map(({ id }) => id);
}
