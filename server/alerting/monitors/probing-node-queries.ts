import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { ProbedMonitor } from '@/common/monitoring/monitor';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';

export interface ProbingNode {
  readonly id: string;
  readonly name: string;
}

/** Node IDs that change the order of the automatic choice. */
export interface ProbingOrder {
  readonly preferred: readonly string[];
  /** Picked only if there are no others, even if they are also preferred. */
  readonly avoided: readonly string[];
}

/**
 * The nodes that a monitor names, or a stable choice of live nodes from its group. A name without
 * a node is returned as it is, so that its request fails visibly.
 */
export async function findProbingNodes(
  sql: Sql,
  { nodes, group, probes }: ProbedMonitor,
  { preferred, avoided }: ProbingOrder,
  nowMs: number,
): Promise<readonly ProbingNode[]> {
  if (nodes.length > 0) {
    const { rows } = await sql.query<ProbingNode>(
      `SELECT DISTINCT COALESCE(node.id, wanted) AS id, COALESCE(node.name, wanted) AS name
       FROM unnest($1::text[]) AS wanted LEFT JOIN LATERAL (
         SELECT id, name FROM "Node" WHERE admission = 'active'
           AND (wanted = id OR lower(wanted) = lower(name))
         ORDER BY wanted NOT IN (id, name), id LIMIT 1) node ON true
       ORDER BY name`,
      [nodes],
    );
    return rows;
  }
  const values: SqlValue[] = [new Date(nowMs - STALE_AFTER_MS), avoided, preferred, probes];
  const inGroup = group === '' ? 'TRUE' : groupSetSql(readGroupSet(group), values);
  const { rows } = await sql.query<ProbingNode>(
    `SELECT id, name FROM "Node" WHERE ${isLiveSql({ staleBefore: '$1' })} AND ${inGroup}
     ORDER BY (capabilities ? 'monitors') IS FALSE, id = ANY($2::text[]),
       id <> ALL($3::text[]), md5(id) LIMIT $4`,
    values,
  );
  return rows;
}
