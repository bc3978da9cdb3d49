import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { ExecTarget } from '@/common/fleet/exec';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';

/** Active nodes by group expression or ID, including those that are not connected. */
export async function findTargets(
  sql: Sql,
  selection: string | readonly string[],
): Promise<readonly ExecTarget[]> {
  const values: SqlValue[] = typeof selection === 'string' ? [] : [selection];
  const matches =
    typeof selection === 'string'
      ? groupSetSql(readGroupSet(selection), values)
      : 'id = ANY($1::text[])';
  const { rows } = await sql.query<ExecTarget>(
    `SELECT id, name FROM "Node" WHERE admission = 'active' AND ${matches} ORDER BY name, id`,
    values,
  );
  return rows;
}
