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
