import type { Database } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { deleteSamples } from './delete-samples';

const DAY_MS = 86_400_000;

/** Kept small to limit blocking, because one series may have 10,000 legacy roll-up rows. */
const SERIES_AT_ONCE = 20;
/** Rows scanned per statement. */
const SCAN_BATCH_SIZE = 5_000;

interface EndedRow {
  readonly id: number;
  readonly nodeId: string;
  readonly isExpired: boolean;
}

/**
 * Deletes series without samples for `retentionMs` and series of removed nodes and sources, with
 * their samples. Then deletes Graphite sources without series.
 * @returns the affected nodes and sources
 */
export async function expireSeries(
  database: Database,
  nowMs: number,
  retentionMs: number,
): Promise<ReadonlySet<string>> {
  const bereft = new Set<string>();
  const beforeDay = Math.floor((nowMs - retentionMs) / DAY_MS);
  const isKept = isRetained('to_timestamp("liveDay" * 86400.0)', retentionMs + DAY_MS);
  const expired = `"liveDay" < $3 AND NOT ${isKept}`;
  for (let after = 0; ;) {
    const { rows: looked } = await database.query<{ last: number | null }>(
      'SELECT max(id) AS last FROM (SELECT id FROM "Series" WHERE id > $1 ORDER BY id LIMIT $2) s',
      [after, SCAN_BATCH_SIZE],
    );
    const last = looked[0]?.last ?? null;
    if (last === null) return new Set([...bereft, ...(await deleteLineSources(database))]);
    const { rows } = await database.query<EndedRow>(
      `SELECT id, "nodeId", ${expired} AS "isExpired" FROM "Series" s
       WHERE id > $1 AND id <= $2 AND (${expired} OR
         NOT EXISTS (SELECT FROM "Node" n WHERE n.id = s."nodeId") AND
         NOT EXISTS (SELECT FROM "SampleSource" o WHERE o.id = s."nodeId"))`,
      [after, last, beforeDay],
    );
    for (const { nodeId } of rows) bereft.add(nodeId);
    // Delete samples first, so that a retry finds the series again. Expired series have none.
    const recent = rows.filter(({ isExpired }) => !isExpired);
    await deleteSamples(
      database,
      recent.map(({ id }) => id),
    );
    await deleteSeries(
      database,
      rows.map(({ id }) => id),
    );
    after = last;
  }
}

async function deleteSeries(database: Database, ids: readonly number[]): Promise<void> {
  for (let start = 0; start < ids.length; start += SERIES_AT_ONCE) {
    await database.query('DELETE FROM "Series" WHERE id = ANY($1::int[])', [
      ids.slice(start, start + SERIES_AT_ONCE),
    ]);
  }
}

/**
 * Frees slots under the source limit. A new line recreates its source.
 * @returns the deleted IDs
 */
async function deleteLineSources(database: Database): Promise<string[]> {
  const { rows } = await database.query<{ id: string }>(
    `DELETE FROM "SampleSource" o
     WHERE id LIKE 'lines/%' AND NOT EXISTS (SELECT FROM "Series" s WHERE s."nodeId" = o.id)
     RETURNING id`,
  );
  return rows.map(({ id }) => id);
}
