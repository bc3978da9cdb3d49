import type { Sql } from '@/server/db/database';
import { type NamedNode, NodeNames } from './node-names';

/** What an ID belongs to. A source writes samples, but is not a node. */
export type IdKind = 'node' | 'source';

/** The texts that are IDs. The audit log has those of removed nodes and devices. */
export async function findIds(
  sql: Sql,
  texts: readonly string[],
): Promise<readonly { readonly id: string; readonly kind: IdKind }[]> {
  const { rows } = await sql.query<{ id: string; kind: IdKind }>(
    `SELECT id, 'source' AS kind FROM "SampleSource" WHERE id = ANY($1::text[])
     UNION ALL SELECT id, 'node' FROM "Node" WHERE id = ANY($1::text[])
     UNION ALL SELECT substr(target, 6), 'node' FROM "AuditEntry"
       WHERE target = ANY($2::text[]) AND action = 'node.remove'`,
    [texts, texts.map((text) => `node:${text}`)],
  );
  return rows;
}

export async function findNodeNames(sql: Sql): Promise<NodeNames> {
  const { rows } = await sql.query<NamedNode>('SELECT id, name, hostname FROM "Node" ORDER BY id');
  return new NodeNames(rows);
}
