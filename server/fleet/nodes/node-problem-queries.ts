import type { NodeRow } from '@/common/fleet/node';
import type { Sql } from '@/server/db/database';

/** FROM and WHERE for the open problems that are neither a check nor a node's connection. */
export const SERVER_ALERTS_SQL = `"AlertIncident" incident
  JOIN "AlertMember" member ON member."incidentId" = incident.id
  WHERE incident."closedAt" IS NULL AND member.severity <> 'ok'
    AND starts_with(member.key, 'external:')`;

type NodeProblems = Pick<NodeRow, 'serverAlert' | 'collectorsUnconfigured'>;

/** @returns a lookup, by node ID, of the problems that the node's own row does not record */
export async function findNodeProblems(
  sql: Sql,
  nodes: readonly Pick<NodeRow, 'id' | 'collectorsFailing'>[],
): Promise<(nodeId: string) => NodeProblems> {
  const { rows } = await sql.query<NodeProblems & { nodeId: string }>(
    `SELECT "nodeId", severity AS "serverAlert", coalesce(count, 0) AS "collectorsUnconfigured"
     FROM (SELECT DISTINCT ON (member."nodeId") member."nodeId", member.severity
       FROM ${SERVER_ALERTS_SQL} AND member."nodeId" = ANY($1::text[])
       ORDER BY member."nodeId", member.rank) alerts
     FULL JOIN (SELECT "nodeId", count(*)::int4 AS count FROM "NodeCollector"
       WHERE "nodeId" = ANY($2::text[]) AND state = 'missing-configuration'
       GROUP BY 1) collectors USING ("nodeId")`,
    [
      nodes.map(({ id }) => id),
      nodes.filter((node) => node.collectorsFailing > 0).map(({ id }) => id),
    ],
  );
  const found = new Map(rows.map(({ nodeId, ...problems }) => [nodeId, problems]));
  return (nodeId) => found.get(nodeId) ?? { serverAlert: null, collectorsUnconfigured: 0 };
}
