import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { savedAlerts } from '@/common/protocol/saved-alerts';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';

/** An agent's fallback notifications. */
export interface FallbackLog {
  readonly nodeId: string;
  readonly nodeName: string;
  /** The nodes it is trusted for: its zone if it is a notifier, otherwise only itself. */
  readonly nodeIds: ReadonlySet<string>;
  readonly told: SavedAlerts;
  readonly at: Date;
}

/** An agent's logs are cumulative, so each replaces the previous one. */
export async function saveFallbackLog(
  sql: Sql,
  { nodeId, told, atMs }: { readonly nodeId: string; readonly told: SavedAlerts; atMs: number },
): Promise<void> {
  await sql.query(
    `INSERT INTO "AlertHeard" ("nodeId", at, told) VALUES ($1, $2, $3::jsonb)
     ON CONFLICT ("nodeId") DO UPDATE SET at = excluded.at, told = excluded.told`,
    [nodeId, new Date(atMs), JSON.stringify(told)],
  );
}

/** Oldest first. */
export async function findFallbackLogs(sql: Sql): Promise<readonly FallbackLog[]> {
  const { rows } = await sql.query<{
    nodeId: string;
    nodeName: string;
    nodeIds: readonly string[];
    told: unknown;
    at: Date;
  }>(
    `SELECT heard."nodeId", "Node".name AS "nodeName", heard.told, heard.at, ARRAY(
         SELECT id FROM "Node" other WHERE other.id = "Node".id
           OR ("Node"."mayRelay" AND COALESCE(NULLIF(other.zone, ''), 'default') = ${ZONE_OF_NODE})
       ) AS "nodeIds"
     FROM "AlertHeard" heard JOIN "Node" ON "Node".id = heard."nodeId" ORDER BY heard.at`,
  );
  return rows.flatMap(({ nodeIds, told, ...row }) => {
    const read = savedAlerts.safeParse(told);
    return read.success ? [{ ...row, nodeIds: new Set(nodeIds), told: read.data }] : [];
  });
}

/** Deletes merged logs and keeps newer ones. */
export async function deleteFallbackLogs(
  sql: Sql,
  { nodeId, at }: Pick<FallbackLog, 'nodeId' | 'at'>,
) {
  await sql.query('DELETE FROM "AlertHeard" WHERE "nodeId" = $1 AND at <= $2', [nodeId, at]);
}
