import type { Sql } from '@/server/db/database';

/** When a server was last known to run on this database; `undefined` for a new one. */
export async function findLastActivityMs(sql: Sql): Promise<number | undefined> {
  const { rows } = await sql.query<{ at: Date | null }>(
    `SELECT greatest(
       (SELECT max("lastReportAt") FROM "Node"),
       (SELECT to_timestamp(max(hour) * 3600.0) FROM "SampleGroup"),
       (SELECT max(at) FROM "TimelineEntry" WHERE kind = 'server-started')) AS at`,
  );
  return rows[0]?.at?.getTime();
}
