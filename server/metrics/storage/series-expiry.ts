import type { Database } from '@/server/db/database';
import { deleteSamples } from './delete-samples';

const DAY_MS = 86_400_000;

/** One series may have ten thousand roll-ups from before there were weeks: others wait for the connection. */
const SERIES_AT_ONCE = 20;
/** Rows that one statement looks at. */
const LOOKED_AT = 5_000;

interface EndedRow {
  readonly id: number;
  readonly nodeId: string;
  readonly liveDay: number;
}

/**
 * Deletes series whose last sample is from before `beforeMs`, and all series of nodes and sources that
 * are not there any more, with their samples; then the sources of lines that have no series left.
 * @returns whose they were
 */
export async function expireSeries(
  database: Database,
  beforeMs: number,
): Promise<ReadonlySet<string>> {
  const bereft = new Set<string>();
  const beforeDay = Math.floor(beforeMs / DAY_MS);
  for (let after = 0; ; ) {
    const { rows: looked } = await database.query<{ last: number | null }>(
      'SELECT max(id) AS last FROM (SELECT id FROM "Series" WHERE id > $1 ORDER BY id LIMIT $2) s',
      [after, LOOKED_AT],
    );
    const last = looked[0]?.last ?? null;
    if (last === null) return new Set([...bereft, ...(await deleteLineSources(database))]);
    const { rows } = await database.query<EndedRow>(
      `SELECT id, "nodeId", "liveDay" FROM "Series" s
       WHERE id > $1 AND id <= $2 AND ("liveDay" < $3 OR
         NOT EXISTS (SELECT FROM "Node" n WHERE n.id = s."nodeId") AND
         NOT EXISTS (SELECT FROM "SampleSource" o WHERE o.id = s."nodeId"))`,
      [after, last, beforeDay],
    );
    for (const { nodeId } of rows) bereft.add(nodeId);
    // Samples first: a series that is not deleted yet is found again. Of those that ended so long ago there are none.
    const recent = rows.filter(({ liveDay }) => liveDay >= beforeDay);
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

/** There may be only so many of them; the next line with that first word brings one back. @returns their ids */
async function deleteLineSources(database: Database): Promise<string[]> {
  const { rows } = await database.query<{ id: string }>(
    `DELETE FROM "SampleSource" o
     WHERE id LIKE 'lines/%' AND NOT EXISTS (SELECT FROM "Series" s WHERE s."nodeId" = o.id)
     RETURNING id`,
  );
  return rows.map(({ id }) => id);
}
