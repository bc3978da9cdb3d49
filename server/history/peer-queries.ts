import type { PeerComparison } from '@/common/fleet/host-difference';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { Sql } from '@/server/db/database';
import { OPEN_PROBLEMS } from '@/server/fleet/nodes/handling-queries';
import { HAS_AGENT, isLiveSql } from '@/server/fleet/nodes/status-sql';
import { allChecksSql } from '@/server/monitoring/checks/inactive-check-sql';
import { rolesSql } from '@/server/monitoring/roles/roles-sql';

/** More peers rarely change the result, and each costs a package list. */
const PEERS_MAX = 5;

export interface Problem {
  readonly nodeId: string;
  /** Omitted for a problem of the node itself. */
  readonly check?: string | undefined;
}

export type Peers = Pick<PeerComparison, 'shared' | 'peers'>;

/** What the node `own` can share. Roles come first, then groups that were set, then detected ones. */
const SHARED = `
  SELECT 'role' AS kind, one AS name, 0 AS rank FROM own, unnest(${rolesSql('own')}) AS one
  UNION ALL
  SELECT 'group', one, CASE WHEN one <> ALL(own.groups) AND own.memberships @>
      jsonb_build_array(jsonb_build_object('group', one, 'source', 'detected')) THEN 2 ELSE 1 END
  FROM own, unnest(own."memberOf") AS one WHERE NOT starts_with(one, 'zone::')`;

/** Reporting nodes of the same system that lack the problem. A check must be OK on them. */
const HEALTHY = `
  SELECT peer.id, peer.name, peer."memberOf",
    (SELECT count(*) FROM unnest(peer."memberOf") AS one WHERE one = ANY(own."memberOf")) * 2
      - cardinality(peer."memberOf") AS likeness
  FROM (SELECT * FROM "Node" WHERE ${HAS_AGENT} AND ${isLiveSql({ staleBefore: '$3' })}) peer, own
  WHERE peer.id <> own.id AND peer.os = own.os
    AND peer.id NOT IN (SELECT "nodeId" FROM ${OPEN_PROBLEMS} problem WHERE "check" = $2)
    AND (NOT EXISTS (SELECT FROM ${allChecksSql('$2')} c WHERE "nodeId" = $1 AND "check" = $2)
      OR peer.id IN (SELECT "nodeId" FROM "NodeCheck" WHERE "check" = $2 AND applies
        AND state = 'ok' AND "softState" IS NULL))`;

/** The most similar healthy nodes in the narrowest role or group that has at least two. */
export async function findPeers(
  sql: Sql,
  { nodeId, check = '' }: Problem,
  nowMs: number,
): Promise<Peers | undefined> {
  const { rows } = await sql.query<Peers['shared'] & Pick<Peers, 'peers'>>(
    `WITH own AS (SELECT * FROM "Node" WHERE id = $1 AND ${HAS_AGENT}),
       shared AS (${SHARED}), healthy AS MATERIALIZED (${HEALTHY})
     SELECT kind, shared.name, to_jsonb((array_agg(jsonb_build_object('id', id, 'name', healthy.name)
       ORDER BY likeness DESC, healthy.name))[1:${PEERS_MAX}]) AS peers
     FROM shared JOIN healthy ON CASE kind WHEN 'group' THEN shared.name = ANY("memberOf")
       ELSE EXISTS (SELECT FROM "NodeDocument" doc
         WHERE doc."nodeId" = healthy.id AND doc.kind = 'role' AND doc.key = shared.name) END
     GROUP BY kind, shared.name, rank HAVING count(*) >= 2
     ORDER BY rank, count(*), NOT starts_with($2, shared.name || '.'), shared.name LIMIT 1`,
    [nodeId, check, new Date(nowMs - STALE_AFTER_MS)],
  );
  const [found] = rows;
  return found && { shared: { kind: found.kind, name: found.name }, peers: found.peers };
}
