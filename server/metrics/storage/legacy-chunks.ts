import { decodeChunk } from '@/common/metrics/series/chunk-codec';
import type { Samples } from '@/common/metrics/series/samples';
import type { Database, Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { HOUR_MS } from './open-samples';
import type { SeriesHours } from './sealed-cache';
import type { DamageReport, SealedChunk } from './sealed-samples';

/**
 * The legacy chunk format, with one row per series and hour. Rows are read in place until they
 * expire, and move to the grouped format only if their hour is sealed again.
 */

interface ChunkRow {
  readonly seriesId: number;
  readonly startMs: bigint;
  readonly data: Uint8Array;
}

/** Rows per statement, to limit how long the connection is held. */
const ROWS_AT_ONCE = 2_000;

/** By series and time. */
export async function readLegacyChunks(
  sql: Sql,
  { seriesIds, first, end }: SeriesHours,
): Promise<SealedChunk[]> {
  const { rows } = await sql.query<ChunkRow>(
    `SELECT "seriesId", "startMs", data FROM "SampleChunk"
     WHERE "seriesId" = ANY($1::int[]) AND "startMs" >= $2 AND "startMs" < $3
     ORDER BY "seriesId", "startMs"`,
    [seriesIds, first * HOUR_MS, end * HOUR_MS],
  );
  return rows.map((row) => ({ ...row, startMs: hourOf(row) * HOUR_MS }));
}

/** Deletes and returns an hour's chunks, to merge into their group in the same transaction. */
export async function takeLegacyChunks(
  sql: Sql,
  seriesIds: readonly number[],
  hour: number,
  onDamage: DamageReport,
): Promise<Map<number, Samples>> {
  const { rows } = await sql.query<ChunkRow>(
    `DELETE FROM "SampleChunk" WHERE "seriesId" = ANY($1::int[]) AND "startMs" >= $2 AND "startMs" < $3
     RETURNING "seriesId", "startMs", data`,
    [seriesIds, hour * HOUR_MS, (hour + 1) * HOUR_MS],
  );
  if (rows.length === 0) return new Map();
  await sql.query('DELETE FROM "SampleHour" WHERE "seriesId" = ANY($1::int[]) AND hour = $2', [
    rows.map(({ seriesId }) => seriesId),
    hour,
  ]);
  const taken = new Map<number, Samples>();
  for (const { seriesId, data } of rows) {
    try {
      taken.set(seriesId, decodeChunk(data));
    } catch (error) {
      onDamage({ seriesId, startMs: hour * HOUR_MS, error });
    }
  }
  return taken;
}

/** Deletes those of hours before `hour`. */
export async function expireLegacyChunks(
  database: Database,
  hour: number,
  retentionMs: number,
): Promise<void> {
  const isKept = isRetained('to_timestamp("endMs" / 1000.0)', retentionMs);
  for (let affected = ROWS_AT_ONCE; affected === ROWS_AT_ONCE;) {
    ({ affected } = await database.query(
      `DELETE FROM "SampleChunk" WHERE ("seriesId", "startMs") IN (
         SELECT "seriesId", "startMs" FROM "SampleChunk" WHERE "endMs" < $1 AND NOT ${isKept}
         ORDER BY "endMs" LIMIT $2
       )`,
      [hour * HOUR_MS, ROWS_AT_ONCE],
    ));
  }
}

function hourOf({ startMs }: ChunkRow): number {
  return Math.floor(Number(startMs) / HOUR_MS);
}
