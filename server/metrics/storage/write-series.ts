import { AppError } from '@/common/base/errors';
import type { SeriesDescription } from '@/common/base/metric';
import type { Sql, SqlValue } from '@/server/db/database';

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

/**
 * Like `writeSeries` for series that are probably all new, at two thirds of the cost. It must not run
 * in a transaction, which a conflict would abort.
 * @returns the series that remain for `writeSeries`
 */
export async function insertSeries(
  sql: Sql,
  series: readonly WrittenSeries[],
  day: number,
  onWritten: (series: WrittenSeries, id: number) => void,
): Promise<readonly WrittenSeries[]> {
  for (const one of series) checkText(one);
  for (let start = 0; start < series.length; start += AT_ONCE) {
    const some = series.slice(start, start + AT_ONCE);
    const ids = await insert(sql, some, day).catch((error: unknown) => {
      if ((error as { code?: unknown }).code === UNIQUE_VIOLATION) return [];
      throw error;
    });
    if (ids.length === 0) return series.slice(start);
    for (const [index, one] of some.entries()) onWritten(one, ids[index] as number);
  }
  return [];
}

const UNIQUE_VIOLATION = '23505';

const INSERT = `INSERT INTO "Series" ("nodeId", key, metric, labels, path, unit, kind, help, "liveDay")
  SELECT s ->> 0, s ->> 1, s ->> 2, s -> 3, s ->> 4, s ->> 5, s ->> 6, s ->> 7, $2
  FROM jsonb_array_elements($1::jsonb) WITH ORDINALITY AS given(s, place)`;

/** Without the IDs in `$3`, PostgreSQL scans all nodes. */
const OWNERS = `(SELECT id FROM "Node" UNION ALL SELECT id FROM "SampleSource") n
  WHERE id = ANY($3::text[])`;

/** @returns the IDs, which ascend in the order of `series`; none if a node or source is missing */
async function insert(sql: Sql, series: readonly WrittenSeries[], day: number): Promise<number[]> {
  const { rows } = await sql.query<{ ids: number[] | null }>(
    `WITH written AS (${INSERT}
       WHERE (SELECT count(DISTINCT id) FROM ${OWNERS}) = cardinality($3) ORDER BY place RETURNING id)
     SELECT json_agg(id ORDER BY id) AS ids FROM written`,
    parametersOf(series, day),
  );
  return rows[0]?.ids ?? [];
}

function parametersOf(series: readonly WrittenSeries[], day: number): SqlValue[] {
  const columns = series.map(({ nodeId, key, description }) => {
    const { metric, labels, path, unit, kind, help } = description;
    return [nodeId, key, metric, labels, path, unit, kind, help];
  });
  return [JSON.stringify(columns), day, [...new Set(series.map(({ nodeId }) => nodeId))]];
}

interface WrittenRow extends Pick<WrittenSeries, 'nodeId' | 'key'> {
  readonly id: number;
}

async function upsert(
  sql: Sql,
  series: readonly WrittenSeries[],
  day: number,
): Promise<readonly WrittenRow[]> {
  // One JSON value is cheaper to transfer than thousands of rows.
  const { rows } = await sql.query<{ written: WrittenRow[] | null }>(
    `WITH written AS (${INSERT}
     WHERE (SELECT jsonb_object_agg(id, true) FROM ${OWNERS}) ? (s ->> 0)
     ON CONFLICT ("nodeId", key) DO UPDATE
       SET path = excluded.path, unit = excluded.unit, kind = excluded.kind, help = excluded.help,
           "liveDay" = greatest("Series"."liveDay", excluded."liveDay")
     RETURNING id, "nodeId", key)
     SELECT json_agg(written) AS written FROM written`,
    parametersOf(series, day),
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
