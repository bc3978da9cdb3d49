import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { IN_CONTAINER } from '@/common/fleet/container-agent';
import type { ExecTarget } from '@/common/fleet/exec';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';

/** Active nodes by group expression or ID, including those that are not connected. */
export async function findTargets(
  sql: Sql,
  selection: string | readonly string[],
): Promise<readonly ExecTarget[]> {
  const values: SqlValue[] = typeof selection === 'string' ? [] : [selection];
  const matches =
    typeof selection === 'string'
      ? groupSetSql(readGroupSet(selection), values, (name) => selectorSql(name, values))
      : 'id = ANY($1::text[])';
  const { rows } = await sql.query<ExecTarget>(
    `SELECT id, name FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT} AND ${matches} ORDER BY name, id`,
    values,
  );
  return rows;
}

/** The IDs of nodes whose agent runs in a container. */
export async function findContainerAgents(sql: Sql): Promise<ReadonlySet<string>> {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM "Node" WHERE capabilities ? '${IN_CONTAINER}'`,
  );
  return new Set(rows.map(({ id }) => id));
}

/** As in `opsbro exec`, `node::NAME` and `role::ROLE` count as groups. */
function selectorSql(term: string, values: SqlValue[]): string | undefined {
  const [, kind, name] = /^(node|role)::(.+)$/.exec(term) ?? [];
  if (name === undefined) return undefined;
  const value = `$${values.push(name)}::text`;
  const selected =
    kind === 'node'
      ? `${value} IN (id, name)`
      : `id IN (SELECT "nodeId" FROM "NodeDocument" WHERE kind = 'role' AND key = ${value})`;
  return `(${selected} OR $${values.push(term)}::text = ANY("memberOf"))`;
}
