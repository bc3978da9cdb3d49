import { DAY_MS } from '@/common/base/duration';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { isGone } from '../nodes/status-sql';
import type { StoredKey } from './zone-store';

/** One of `Node.zoneKeysGiven`. */
export function issuedKey({ zone, id }: Pick<StoredKey, 'zone' | 'id'>): string {
  return `${zone} ${id}`;
}

/**
 * Records the keys issued to a node, so that all can be rotated on revocation. Its own report is
 * untrusted and omits former zones.
 * @param asked `keys`: lines of `issuedKey`
 * @returns false if the node was revoked, removed or moved since the keys were read
 */
export async function recordIssued(
  sql: Sql,
  asked: { readonly nodeId: string; readonly zone: string; readonly keys: readonly string[] },
): Promise<boolean> {
  const { nodeId, zone, keys } = asked;
  const isEntitled = `id = $1 AND admission = 'active' AND ${ZONE_OF_NODE} = $2`;
  const { rows } = await sql.query<{ isNoted: boolean }>(
    `SELECT "zoneKeysGiven" @> $3::text[] AS "isNoted" FROM "Node" WHERE ${isEntitled}`,
    [nodeId, zone, keys],
  );
  const [node] = rows;
  if (node === undefined || node.isNoted) return node !== undefined;
  const { affected } = await sql.query(
    `UPDATE "Node" SET "zoneKeysGiven" = ARRAY(
       SELECT line FROM (SELECT key.zone || ' ' || key.id AS line FROM "ZoneKey" key) AS taken
       WHERE line = ANY("Node"."zoneKeysGiven" || $3::text[]))
     WHERE ${isEntitled}`,
    [nodeId, zone, keys],
  );
  return affected === 1;
}

/** How long to wait for a stale node; enough for a weekend. */
const STALE_NODE_WAIT_MS = 3 * DAY_MS;

/** A node that would be cut off by dropping a retiring key. */
export interface DependentNode {
  readonly id: string;
  readonly name: string;
  readonly keyId: string;
}

/**
 * Nodes that connect only through relays and encrypt with a `leaving` key. Without that key, no
 * relay would open a tunnel for them to get a new one. Rotation therefore waits for them even if
 * they are stale or dead, but not if they left gracefully. Uses the zone whose keys the node lists
 * first, because it may have been moved while offline.
 */
export async function dependentNodes(
  sql: Sql,
  { zone, nowMs }: { readonly zone: string; readonly nowMs: number },
): Promise<readonly DependentNode[]> {
  const { rows } = await sql.query<DependentNode>(
    `SELECT "Node".id, name, key.id AS "keyId" FROM "Node"
     JOIN "ZoneKey" key ON key.zone = $1 AND key.step = 'leaving'
       AND (key.zone || ' ' || key.id || ' use') = ANY("zoneKeys")
     WHERE admission = 'active' AND through <> '' AND "lastReportAt" >= $2
       AND split_part("zoneKeys"[1], ' ', 1) = $1 AND NOT ${isGone('left')}
     ORDER BY name COLLATE "C", "Node".id`,
    [zone, new Date(nowMs - STALE_NODE_WAIT_MS)],
  );
  return rows;
}
