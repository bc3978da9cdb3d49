import type { GraphEntry } from '@/common/fleet/parent-graph';
import type { Sql } from '@/server/db/database';

export async function listNodeParents(sql: Sql): Promise<readonly GraphEntry[]> {
  const { rows } = await sql.query<GraphEntry>(
    `SELECT 'node:' || id AS ref, name, parents FROM "Node" ORDER BY name, id`,
  );
  return rows;
}

export async function hasNodeParents(sql: Sql): Promise<boolean> {
  const { rows } = await sql.query(`SELECT 1 FROM "Node" WHERE parents <> '{}' LIMIT 1`);
  return rows.length > 0;
}

export async function saveNodeParents(
  sql: Sql,
  nodeIds: readonly string[],
  parents: readonly string[],
): Promise<void> {
  await sql.query('UPDATE "Node" SET parents = $2::text[] WHERE id = ANY($1::text[])', [
    nodeIds,
    parents,
  ]);
}
