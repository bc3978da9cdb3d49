import { STALE_AFTER_MS } from '@/common/fleet/node';
import { type GossipSelf, PEERS_MAX, type ZonesApplied } from '@/common/protocol/zone-config';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';

export interface Gossiper {
  readonly id: string;
  readonly address: string;
  readonly zone: string;
  readonly mayRelay: boolean;
  readonly name: string;
  readonly isStale: boolean;
  /** Its place in the zone by age, from 1. */
  readonly rank: number;
}

/** Nodes with a gossip address, sorted by ID. */
export async function listGossipers(sql: Sql, nowMs: number): Promise<readonly Gossiper[]> {
  const { rows } = await sql.query<Gossiper>(
    `SELECT id, "gossipAddresses"[1] AS address, ${ZONE_OF_NODE} AS zone, "mayRelay", name,
       (GREATEST("lastReportAt", "zoneKeysAt") >= $1) IS NOT TRUE AS "isStale",
       (row_number() OVER (PARTITION BY ${ZONE_OF_NODE} ORDER BY "enrolledAt", id))::int4 AS rank
     FROM "Node" WHERE admission = 'active' AND cardinality("gossipAddresses") > 0
     ORDER BY id COLLATE "C"`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}

/**
 * Saves a node's gossip address.
 * @returns whether its fallback notifier eligibility changed
 */
export async function saveSelf(
  sql: Sql,
  nodeId: string,
  { mayRelay, addresses, isLone = false }: GossipSelf,
): Promise<boolean> {
  const { rows } = await sql.query<{ isChanged: boolean }>(
    `WITH before AS (SELECT "mayRelay", "isLone" FROM "Node" WHERE id = $1)
     UPDATE "Node" SET "mayRelay" = $2, "gossipAddresses" = $3, "isLone" = $4
     WHERE id = $1 AND ("mayRelay", "gossipAddresses", "isLone") IS DISTINCT FROM ($2, $3, $4)
     RETURNING (SELECT "mayRelay" <> $2 OR "isLone" <> $4 FROM before) AS "isChanged"`,
    [nodeId, mayRelay, addresses, isLone],
  );
  return rows[0]?.isChanged ?? false;
}

/**
 * Saves a node's applied configuration and gossip address.
 * @returns whether to update its peers, because it moved and they know few others
 */
export async function saveApplied(
  sql: Sql,
  applied: ZonesApplied & { readonly nodeId: string; readonly nowMs: number },
): Promise<boolean> {
  const { nodeId, held, self, modules, nowMs } = applied;
  // An agent that has just started reports no address until its gossip runs.
  const isFinal =
    self.addresses.length > 0 || self.isLone === true || modules?.gossip.state === 'off';
  const { rows } = await sql.query<{ isSame: boolean; zone: string }>(
    `WITH before AS (SELECT "gossipAddresses" = $5 AS same FROM "Node" WHERE id = $1)
     UPDATE "Node" SET "zoneKeys" = $2, "zoneKeysAt" = $3, "mayRelay" = $4, "gossipAddresses" = $5,
       "zoneModules" = $6::text::jsonb,
       "lastGossipAddresses" = CASE WHEN $7 THEN $5 ELSE "lastGossipAddresses" END
     WHERE id = $1
     RETURNING (SELECT same FROM before) AS "isSame", ${ZONE_OF_NODE} AS zone`,
    [
      nodeId,
      held,
      new Date(nowMs),
      self.mayRelay,
      self.addresses,
      modules ? JSON.stringify(modules) : null,
      isFinal,
    ],
  );
  const [row] = rows;
  if (row === undefined || row.isSame || self.addresses.length === 0) return false;
  const found = await sql.query<{ places: number }>(
    `SELECT count(*)::int4 AS places FROM "Node"
     WHERE cardinality("gossipAddresses") > 0 AND ${ZONE_OF_NODE} = $1`,
    [row.zone],
  );
  return (found.rows[0]?.places ?? 0) <= PEERS_MAX;
}
