import type { Sql } from '@/server/db/database';

/**
 * SQL for a node's assigned and reported groups. Its echo of assigned groups is ignored, because it
 * may be outdated.
 * @param given an expression for the assigned groups
 */
export function memberOfSql(given: string): string {
  return `ARRAY(SELECT name FROM (
      SELECT unnest(${given}) AS name
      UNION SELECT membership->>'group'
        FROM "NodeDocument" reported, jsonb_array_elements(reported.json->'memberships') AS membership
        WHERE reported."nodeId" = "Node".id AND reported.kind = 'groups' AND reported.key = ''
          AND membership->>'source' <> 'given'
    ) AS every ORDER BY name COLLATE "C")`;
}

/** SQL for a node's reported membership reasons, in a stable order. */
const MEMBERSHIPS = `coalesce((
    SELECT jsonb_agg(DISTINCT membership - 'sinceMs')
    FROM "NodeDocument" reported, jsonb_array_elements(reported.json->'memberships') AS membership
    WHERE reported."nodeId" = "Node".id AND reported.kind = 'groups' AND reported.key = ''
      AND membership->>'source' <> 'given'
  ), '[]')`;

/** Call after nodes report changed groups. */
export async function saveMemberOf(sql: Sql, ...nodeIds: readonly string[]): Promise<void> {
  if (nodeIds.length === 0) return;
  await sql.query(
    `UPDATE "Node" SET "memberOf" = ${memberOfSql('groups')}, memberships = ${MEMBERSHIPS}
     WHERE id = ANY($1::text[])`,
    [nodeIds],
  );
}
