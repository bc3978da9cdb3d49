import { AppError } from '@/common/base/errors';
import type { SeriesDescription } from '@/common/base/metric';
import type { Sql } from '@/server/db/database';

/** A series to write. */
export interface WrittenSeries {
  /** A node or source ID. */
  readonly nodeId: string;
  /** See `seriesKey`. */
  readonly key: string;
  readonly description: SeriesDescription;
}

/**
 * Series per statement, which blocks the embedded database for about 100 ms. A statement's overhead
 * equals 100 series.
 */
const AT_ONCE = 2_000;

/**
 * Upserts series, giving adjacent new ones consecutive IDs.
 * @param day the day of activity, in days since 1970
 * @param onWritten receives each ID, except for series of a missing node or source
 * @throws {AppError} INVALID for text that cannot be stored
 */
export async function writeSeries(
  sql: Sql,
  series: readonly WrittenSeries[],
  day: number,
  onWritten: (series: WrittenSeries, id: number) => void,
): Promise<void> {
  for (const one of series) checkText(one);
  for (let start = 0; start < series.length; start += AT_ONCE) {
    const some = series.slice(start, start + AT_ONCE);
    const byName = new Map(some.map((one) => [nameOf(one), one]));
    for (const row of await upsert(sql, some, day)) {
      const written = byName.get(nameOf(row));
      if (written !== undefined) onWritten(written, row.id);
    }
  }
}

interface WrittenRow extends Pick<WrittenSeries, 'nodeId' | 'key'> {
  readonly id: number;
}

async function upsert(
  sql: Sql,
  series: readonly WrittenSeries[],
  day: number,
): Promise<readonly WrittenRow[]> {
  const columns = series.map(
    ({ nodeId, key, description: { metric, labels, path, unit, kind, help } }) => [
      nodeId,
      key,
      metric,
      labels,
      path,
      unit,
      kind,
      help,
    ],
  );
  // One JSON value is cheaper to transfer than thousands of rows.
  const { rows } = await sql.query<{ written: WrittenRow[] | null }>(
    `WITH written AS (INSERT INTO "Series" ("nodeId", key, metric, labels, path, unit, kind, help, "liveDay")
     SELECT s ->> 0, s ->> 1, s ->> 2, s -> 3, s ->> 4, s ->> 5, s ->> 6, s ->> 7, $2
     FROM jsonb_array_elements($1::jsonb) AS s
     WHERE (SELECT jsonb_object_agg(id, true)
       FROM (SELECT id FROM "Node" UNION ALL SELECT id FROM "SampleSource") n
       WHERE id = ANY($3::text[])) ? (s ->> 0)
     ON CONFLICT ("nodeId", key) DO UPDATE
       SET path = excluded.path, unit = excluded.unit, kind = excluded.kind, help = excluded.help,
           "liveDay" = greatest("Series"."liveDay", excluded."liveDay")
     RETURNING id, "nodeId", key)
     SELECT json_agg(written) AS written FROM written`,
    [
      JSON.stringify(columns),
      day,
      // Otherwise PostgreSQL scans all nodes.
      [...new Set(series.map(({ nodeId }) => nodeId))],
    ],
  );
  return rows[0]?.written ?? [];
}

/** Neither part can have a NUL in it. */
function nameOf({ nodeId, key }: Pick<WrittenSeries, 'nodeId' | 'key'>): string {
  return `${nodeId}\0${key}`;
}

/** PostgreSQL stores neither NUL nor half a surrogate pair. */
const UNSTORABLE = /\0|\p{Surrogate}/u;

export function isStorable({ metric, labels, path, help }: SeriesDescription): boolean {
  const texts = [metric, path, help, ...Object.keys(labels), ...Object.values(labels)];
  return !texts.some((text) => UNSTORABLE.test(text));
}

function checkText({ key, description }: WrittenSeries): void {
  if (isStorable(description)) return;
  throw new AppError('INVALID', `Series ${key} contains a NUL or an unpaired surrogate`);
}
