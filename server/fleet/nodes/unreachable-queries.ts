import type { Sql } from '@/server/db/database';

/** @returns the name of the failed parent, by the alert key of each unreachable subject */
export async function findUnreachable(sql: Sql): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ key: string; parent: string }>(
    `SELECT member.key, member.hold ->> 'parent' AS parent
     FROM "AlertIncident" incident JOIN "AlertMember" member ON member."incidentId" = incident.id
     WHERE incident."closedAt" IS NULL AND member.hold ->> 'by' = 'unreachable'`,
  );
  return new Map(rows.map(({ key, parent }) => [key, parent]));
}
