import type { IncidentDetail } from '@/common/alerting/incident';
import type { Sql } from '@/server/db/database';

/** The only node that has the host name or address of a monitor's target. */
export async function findTargetNode(
  sql: Sql,
  target: string | undefined,
): Promise<IncidentDetail['targetNode']> {
  const url = URL.parse(`any://${target?.replace(/^\w+:\/\//, '') ?? ''}`);
  const host = url?.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  if (!host) return undefined;
  const { rows } = await sql.query<{ id: string; name: string }>(
    `SELECT id, name FROM "Node" WHERE admission = 'active'
       AND (lower(hostname) = $1 OR $1 = ANY(addresses)) LIMIT 2`,
    [host],
  );
  return rows.length === 1 ? rows[0] : undefined;
}
