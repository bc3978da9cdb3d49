import { GLOBAL_SCOPE, type PackNodeRow, scopeOfZone } from '@/common/packs/pack-revision';
import type { ScopeApplied } from '@/common/protocol/pack-deployments';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';

/** A node's zone; undefined for a removed node. */
export async function zoneOfNode(sql: Sql, nodeId: string): Promise<string | undefined> {
  const { rows } = await sql.query<{ zone: string }>(
    `SELECT ${ZONE_OF_NODE} AS zone FROM "Node" WHERE id = $1`,
    [nodeId],
  );
  return rows[0]?.zone;
}

/** Saves a node's applied revisions, deleting those of other scopes. */
export async function saveApplied(
  sql: Sql,
  nodeId: string,
  scopes: readonly ScopeApplied[],
  nowMs: number,
): Promise<void> {
  await sql.query('DELETE FROM "NodePacks" WHERE "nodeId" = $1 AND scope <> ALL($2::text[])', [
    nodeId,
    scopes.map(({ scope }) => scope),
  ]);
  for (const { scope, revision, refused, reason } of scopes) {
    await sql.query(
      `INSERT INTO "NodePacks" ("nodeId", scope, revision, refused, reason, at)
       SELECT id, $2, $3, $4, $5, $6 FROM "Node" WHERE id = $1
       ON CONFLICT ("nodeId", scope) DO UPDATE
       SET revision = $3, refused = $4, reason = $5, at = $6`,
      [nodeId, scope, revision, refused, reason, new Date(nowMs)],
    );
  }
}

/** A scope's nodes: those with rejections first, then the most outdated. */
export async function listNodes(
  sql: Sql,
  scope: string,
  limit: number,
): Promise<readonly PackNodeRow[]> {
  const { rows } = await sql.query<Omit<PackNodeRow, 'atMs'> & { at: Date | null }>(
    `SELECT "Node".id AS "nodeId", name, COALESCE(revision, 0) AS revision,
       COALESCE(refused, 0) AS refused, COALESCE(reason, '') AS reason, at
     FROM "Node" LEFT JOIN "NodePacks" taken ON taken."nodeId" = "Node".id AND taken.scope = $1
     WHERE admission = 'active' AND ($1 = $2 OR $1 = $3 || ${ZONE_OF_NODE})
     ORDER BY COALESCE(refused, 0) = 0, COALESCE(revision, 0), name COLLATE "C", "Node".id LIMIT $4`,
    [scope, GLOBAL_SCOPE, scopeOfZone(''), limit],
  );
  return rows.map(({ at, ...row }) => ({ ...row, atMs: at?.getTime() ?? null }));
}
