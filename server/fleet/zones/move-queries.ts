import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { ServiceMoveEffect } from '@/common/fleet/zone-move';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { isLiveSql } from '../nodes/status-sql';

export async function findNodeZone(sql: Sql, nodeId: string): Promise<string | undefined> {
  const { rows } = await sql.query<{ zone: string }>(
    `SELECT ${ZONE_OF_NODE} AS zone FROM "Node" WHERE id = $1`,
    [nodeId],
  );
  return rows[0]?.zone;
}

/** A node's roles, those with the fewest other passing members in its zone first. */
export async function listServiceEffects(
  sql: Sql,
  {
    nodeId,
    zone,
    nowMs,
  }: { readonly nodeId: string; readonly zone: string; readonly nowMs: number },
): Promise<readonly ServiceMoveEffect[]> {
  const { rows } = await sql.query<ServiceMoveEffect>(
    `SELECT own.key AS id, own.json ->> 'health' = 'passing' AS "isPassing",
       (SELECT count(*)::int4 FROM "NodeDocument" other JOIN "Node" ON "Node".id = other."nodeId"
        WHERE other.kind = 'role' AND other.key = own.key AND other."nodeId" <> $1
          AND other.json ->> 'health' = 'passing' AND ${ZONE_OF_NODE} = $2
          AND ${isLiveSql({ node: '"Node"', staleBefore: '$3' })}) AS "otherPassing"
     FROM "NodeDocument" own
     WHERE own."nodeId" = $1 AND own.kind = 'role' AND own.key <> '${ALL_KEYS}'
     ORDER BY "otherPassing", own.key COLLATE "C"`,
    [nodeId, zone, new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}
