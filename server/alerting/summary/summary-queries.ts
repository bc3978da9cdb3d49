import type { CheckState } from '@/common/base/check-state';
import type { Sql } from '@/server/db/database';

interface OpenAlerts {
  readonly state: CheckState;
  readonly isUnhandled: boolean;
  readonly count: number;
}

export async function countOpenAlerts(sql: Sql): Promise<readonly OpenAlerts[]> {
  const { rows } = await sql.query<OpenAlerts>(
    `SELECT severity AS state, standing = 'needs-you' AS "isUnhandled", count(*)::int4 AS count
     FROM "AlertIncident" WHERE "closedAt" IS NULL GROUP BY 1, 2`,
  );
  return rows;
}

/** A monitor is pending until its first evaluation, and stale when evaluations stop. */
export async function countMonitors(
  sql: Sql,
  names: readonly string[],
  nowMs: number,
): Promise<readonly Omit<OpenAlerts, 'isUnhandled'>[]> {
  const { rows } = await sql.query<Omit<OpenAlerts, 'isUnhandled'>>(
    `SELECT CASE WHEN (status ->> 'expiresMs')::float8 < $2 THEN 'stale'
       ELSE coalesce(status ->> 'state', 'pending') END AS state, count(*)::int4 AS count
     FROM unnest($1::text[]) AS wanted(name) LEFT JOIN "Monitor" USING (name) GROUP BY 1`,
    [names, nowMs],
  );
  return rows;
}
