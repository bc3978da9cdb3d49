import type { PacksApplied } from '@/common/protocol/pack-deployments';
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
  { scopes, outstanding, isRepeated = false }: PacksApplied,
  nowMs: number,
): Promise<void> {
  const byScope = new Map(scopes.map((one) => [one.scope, one]));
  await sql.query(
    `WITH applied AS (
       SELECT * FROM jsonb_to_recordset($2::jsonb)
         AS applied(scope text, revision int4, refused int4, reason text)
     ), others AS (
       DELETE FROM "NodePacks" WHERE "nodeId" = $1 AND scope NOT IN (SELECT scope FROM applied)
     )
     INSERT INTO "NodePacks" ("nodeId", scope, revision, refused, reason, at, "alertAt", outstanding)
     SELECT id, scope, revision, refused, reason, $3, CASE WHEN refused = 0 AND reason = '' THEN NULL
       WHEN refused = 0 OR EXISTS (SELECT FROM "PackRollout" rollout
         WHERE rollout.scope = applied.scope AND rollout.revision = applied.refused
           AND rollout.state <> 'done') THEN $4::timestamptz
       ELSE $3::timestamptz END, $5::jsonb
     FROM "Node", applied WHERE id = $1
     ON CONFLICT ("nodeId", scope) DO UPDATE
     SET revision = excluded.revision, refused = excluded.refused, reason = excluded.reason,
       outstanding = excluded.outstanding,
       at = CASE WHEN $6 THEN "NodePacks".at ELSE excluded.at END, "alertAt" = CASE
         WHEN excluded."alertAt" IS NOT NULL THEN LEAST(excluded."alertAt", "NodePacks"."alertAt") END`,
    [
      nodeId,
      JSON.stringify([...byScope.values()]),
      new Date(nowMs),
      new Date(nowMs + ALERT_DELAY_MS),
      outstanding === undefined ? null : JSON.stringify(outstanding),
      isRepeated,
    ],
  );
}
