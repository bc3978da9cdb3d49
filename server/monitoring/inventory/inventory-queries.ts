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

/** A collector's facts as JSON, once for all nodes that report the same and that it applies to. */
export async function findSharedFacts(
  sql: Sql,
  collector: string,
  nodeIds: readonly string[],
): Promise<readonly SharedFacts[]> {
  const { rows } = await sql.query<SharedFacts>(
    `SELECT array_agg("nodeId") AS "nodeIds", facts::text AS facts FROM "NodeCollector"
     WHERE collector = $1 AND "nodeId" = ANY($2::text[]) AND facts IS NOT NULL
       AND state <> 'not-eligible' GROUP BY 2`,
    [collector, nodeIds],
  );
  return rows;
}

/** The nodes on which one of these collectors fails. */
export async function findFailingNodeIds(
  sql: Sql,
  collectors: readonly string[],
): Promise<ReadonlySet<string>> {
  const { rows } = await sql.query<{ nodeId: string }>(
    `SELECT "nodeId" FROM "NodeCollector"
     WHERE state IN ('error', 'missing-configuration') AND collector = ANY($1::text[])`,
    [collectors],
  );
  return new Set(rows.map(({ nodeId }) => nodeId));
}
