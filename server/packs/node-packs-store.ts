import type { ScopeApplied } from '@/common/protocol/pack-deployments';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';

/** A retry may still succeed, and a rollout rolls back with an alert of its own. */
const ALERT_DELAY_MS = 300_000;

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
      `INSERT INTO "NodePacks" ("nodeId", scope, revision, refused, reason, at, "alertAt")
       SELECT id, $2, $3, $4, $5, $6, CASE WHEN $4::int4 = 0 AND $5::text = '' THEN NULL
         WHEN $4 = 0 OR EXISTS (SELECT FROM "PackRollout"
           WHERE scope = $2 AND revision = $4 AND state <> 'done') THEN $7::timestamptz
         ELSE $6::timestamptz END
       FROM "Node" WHERE id = $1
       ON CONFLICT ("nodeId", scope) DO UPDATE
       SET revision = $3, refused = $4, reason = $5, at = $6, "alertAt" = CASE
         WHEN excluded."alertAt" IS NOT NULL THEN LEAST(excluded."alertAt", "NodePacks"."alertAt") END`,
      [nodeId, scope, revision, refused, reason, new Date(nowMs), new Date(nowMs + ALERT_DELAY_MS)],
    );
  }
}
