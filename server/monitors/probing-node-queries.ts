import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { IN_CONTAINER } from '@/common/fleet/container-agent';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { ProbedMonitor } from '@/common/monitoring/monitor';
import type { Capability } from '@/common/protocol/capabilities';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { HAS_AGENT, isLiveSql } from '@/server/fleet/nodes/status-sql';

export interface ProbingNode {
  readonly id: string;
  readonly name: string;
  readonly capabilities: readonly string[] | null;
  readonly isMissing?: boolean;
}

export type WantedNodes = Pick<ProbedMonitor, 'nodes' | 'group' | 'probes'>;

/** What changes the order of the automatic choice. */
export interface ProbingOrder {
  readonly capability: Capability;
  readonly preferred: readonly string[];
  /** Picked only if there are no others, even if they are also preferred. */
  readonly avoided: readonly string[];
}

/**
 * The nodes that a monitor names, or a stable choice of live nodes from its group. A name without
 * a node is returned as it is, so that its request fails visibly. Agents in containers come last:
 * unlike an agent in the server's container, they cannot resolve the names of Compose services.
 */
export async function findProbingNodes(
  sql: Sql,
  { nodes, group, probes }: WantedNodes,
  { capability, preferred, avoided }: ProbingOrder,
  nowMs: number,
): Promise<readonly ProbingNode[]> {
  if (nodes.length > 0) {
    const { rows } = await sql.query<ProbingNode>(
      `SELECT DISTINCT COALESCE(node.id, wanted) AS id, COALESCE(node.name, wanted) AS name,
         capabilities, node.id IS NULL AS "isMissing"
       FROM unnest($1::text[]) AS wanted LEFT JOIN LATERAL (
         SELECT id, name, capabilities FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT}
           AND (wanted = id OR lower(wanted) = lower(name))
         ORDER BY wanted NOT IN (id, name), id LIMIT 1) node ON true
       ORDER BY name`,
      [nodes],
    );
    return rows;
  }
  const values: SqlValue[] = [
    new Date(nowMs - STALE_AFTER_MS),
    avoided,
    preferred,
    probes,
    capability,
  ];
  const inGroup = group === '' ? 'TRUE' : groupSetSql(readGroupSet(group), values);
  const { rows } = await sql.query<ProbingNode>(
    `SELECT id, name, capabilities FROM "Node" WHERE ${isLiveSql({ staleBefore: '$1' })} AND ${HAS_AGENT} AND ${inGroup}
     ORDER BY (capabilities ? $5) IS FALSE, id = ANY($2::text[]),
       id <> ALL($3::text[]), (capabilities ? '${IN_CONTAINER}') IS TRUE, md5(id) LIMIT $4`,
    values,
  );
  return rows;
}

/** Whether a monitor names this node, or its group has too few nodes without it. */
export async function needsNode(
  sql: Sql,
  { nodes, group, probes }: ProbedMonitor,
  nodeId: string,
): Promise<boolean> {
  if (nodes.length > 0) {
    const { rows } = await sql.query(
      'SELECT 1 FROM "Node", unnest($2::text[]) AS wanted WHERE id = $1 AND (wanted = id OR lower(wanted) = lower(name))',
      [nodeId, nodes],
    );
    return rows.length > 0;
  }
  const values: SqlValue[] = [nodeId, probes];
  const inGroup = group === '' ? 'TRUE' : groupSetSql(readGroupSet(group), values);
  const { rows } = await sql.query(
    `SELECT 1 FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT} AND ${inGroup} HAVING bool_or(id = $1) AND count(*) <= $2`,
    values,
  );
  return rows.length > 0;
}
