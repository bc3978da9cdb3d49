import { DAY_MS } from '@/common/base/duration';
import { REVOKED_MAX } from '@/common/protocol/zone-config';
import type { Sql } from '@/server/db/database';

/** By default, agents forget a dead member much sooner. */
const ANNOUNCED_MS = 30 * DAY_MS;

/** SQL for the revoked and the removed nodes, unless a node has enrolled again. */
export const REVOKED_NODES = `(
  SELECT id, "admissionAt" AS at FROM "Node" WHERE admission = 'revoked'
  UNION ALL
  SELECT id, at FROM "RemovedNode" WHERE NOT EXISTS (
    SELECT FROM "Node" WHERE "Node".id = "RemovedNode".id AND admission <> 'pending'))`;

/** The latest IDs that agents must drop from gossip. */
export async function listRevokedIds(sql: Sql, nowMs: number): Promise<string[]> {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM ${REVOKED_NODES} revoked WHERE at > $1 AND id ~ '^[a-z2-7]{26}$'
     ORDER BY at DESC, id LIMIT ${REVOKED_MAX}`,
    [new Date(nowMs - ANNOUNCED_MS)],
  );
  return rows.map(({ id }) => id);
}

/** Call before a node is deleted, because its peers still list it. */
export async function saveRemovedNode(sql: Sql, nodeId: string, nowMs: number): Promise<void> {
  await sql.query(
    `INSERT INTO "RemovedNode" (id, at) SELECT id, $2 FROM "Node" WHERE id = $1 AND "sessionAt" IS NOT NULL
     ON CONFLICT (id) DO UPDATE SET at = $2`,
    [nodeId, new Date(nowMs)],
  );
  await sql.query(
    `DELETE FROM "RemovedNode"
     WHERE id IN (SELECT id FROM "RemovedNode" ORDER BY at DESC OFFSET ${REVOKED_MAX})`,
  );
}
