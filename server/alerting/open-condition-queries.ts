import type { Condition } from '@/common/alerting/alert';
import type { Sql } from '@/server/db/database';

const CONDITIONS_MAX = 10_000;

/** Current problems that belong to an incident, most severe first. */
export async function findOpenConditions(sql: Sql): Promise<readonly Condition[]> {
  const { rows } = await sql.query<{ condition: Condition }>(
    `SELECT member.condition FROM "AlertMember" member
     JOIN "AlertIncident" incident ON incident.id = member."incidentId"
     WHERE incident."closedAt" IS NULL AND member.severity <> 'ok'
     ORDER BY member.rank, member."nodeName", member.key LIMIT ${CONDITIONS_MAX}`,
  );
  return rows.map(({ condition }) => condition);
}
