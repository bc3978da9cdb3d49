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
  const column = (read: (series: SeriesDescription) => string) =>
    series.map(({ description }) => read(description));
  // One JSON value is cheaper to transfer than thousands of rows.
  const { rows } = await sql.query<{ written: WrittenRow[] | null }>(
    `WITH written AS (INSERT INTO "Series" ("nodeId", key, metric, labels, path, unit, kind, help, "liveDay")
     SELECT n.id, s.key, s.metric, s.labels::jsonb, s.path, s.unit, s.kind, s.help, $9
     FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::text[], $8::text[])
       WITH ORDINALITY AS s("nodeId", key, metric, labels, path, unit, kind, help, place)
     JOIN (SELECT id FROM "Node" UNION ALL SELECT id FROM "SampleSource") n
       ON n.id = s."nodeId" AND n.id = ANY($10::text[])
     ORDER BY s.place
     ON CONFLICT ("nodeId", key) DO UPDATE
       SET path = excluded.path, unit = excluded.unit, kind = excluded.kind, help = excluded.help,
           "liveDay" = greatest("Series"."liveDay", excluded."liveDay")
     RETURNING id, "nodeId", key)
     SELECT json_agg(written) AS written FROM written`,
    [
      series.map(({ nodeId }) => nodeId),
      series.map(({ key }) => key),
      column(({ metric }) => metric),
      column(({ labels }) => JSON.stringify(labels)),
      column(({ path }) => path),
      column(({ unit }) => unit),
      column(({ kind }) => kind),
      column(({ help }) => help),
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
