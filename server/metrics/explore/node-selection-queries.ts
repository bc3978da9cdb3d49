import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { NodeChoice } from '@/common/metrics/explore';
import type { Database, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';

/**
 * The selected node IDs, most recently reporting first.
 * @throws {AppError} INVALID with the position in the expression
 */
export async function readSelectedNodes(
  database: Database,
  { group, nodeId }: NodeChoice,
): Promise<string[]> {
  const values: SqlValue[] = [nodeId];
  const isSelected = group.trim() === '' ? 'TRUE' : groupSetSql(readGroupSet(group), values);
  const { rows } = await database.query<{ id: string }>(
    `SELECT id FROM "Node" WHERE ($1::text = '' OR id = $1) AND ${isSelected}
     ORDER BY "lastReportAt" DESC NULLS LAST, id`,
    values,
  );
  return rows.map(({ id }) => id);
}
