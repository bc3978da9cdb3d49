import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';

export interface InventoryNode {
  readonly id: string;
  readonly name: string;
}

export async function findInventoryNodes(
  sql: Sql,
  group: string,
): Promise<readonly InventoryNode[]> {
  const values: SqlValue[] = [];
  const inGroup = group.trim() === '' ? 'TRUE' : groupSetSql(readGroupSet(group), values);
  const { rows } = await sql.query<InventoryNode>(
    `SELECT id, name FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT} AND ${inGroup} ORDER BY name, id`,
    values,
  );
  return rows;
}

export interface SharedFacts {
  readonly nodeIds: readonly string[];
  readonly facts: string;
}

/** A collector's facts as JSON, once for all nodes that report the same. */
export async function findSharedFacts(
  sql: Sql,
  collector: string,
  nodeIds: readonly string[],
): Promise<readonly SharedFacts[]> {
  const { rows } = await sql.query<SharedFacts>(
    `SELECT array_agg("nodeId") AS "nodeIds", facts::text AS facts FROM "NodeCollector"
     WHERE collector = $1 AND "nodeId" = ANY($2::text[]) AND facts IS NOT NULL GROUP BY 2`,
    [collector, nodeIds],
  );
  return rows;
}
