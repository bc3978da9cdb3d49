import { levelOfScope } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';

export interface LoadError {
  readonly nodeId: string;
  readonly text: string;
  /** Whether the agent alerts on it by itself. */
  readonly isAlerted: boolean;
}

/** For each node, the first deployed file of a scope that its agent accepted once and no longer loads. */
export async function findLoadErrors(sql: Sql, scope: string): Promise<readonly LoadError[]> {
  const directory = `/packs/pushed/${levelOfScope(scope)}/packs/`;
  const { rows } = await sql.query<LoadError>(
    `SELECT DISTINCT ON (node.id) node.id AS "nodeId",
       'A deployed file does not load: ' || (fault->>'message') AS text,
       coalesce(node.capabilities @> '"agent-problems"', false) AS "isAlerted"
     FROM "NodeDocument" doc
       JOIN "Node" node ON node.id = doc."nodeId" AND node.admission = 'active'
       JOIN "NodePacks" packs ON packs."nodeId" = node.id AND packs.scope = $1,
       jsonb_array_elements(doc.json->'faults') fault
     WHERE doc.kind = 'pack-faults' AND doc.key = ''
       AND strpos(replace(fault->>'path', '\\', '/'), $2) > 0
     ORDER BY node.id, fault->>'path'`,
    [scope, directory],
  );
  return rows;
}
