import { HOST_SHUTDOWN } from '@/common/fleet/agent-stop';
import { type NodeSigns, STALE_AFTER_MS } from '@/common/fleet/node';
import { DRAINING_GROUP } from '@/common/fleet/patch';
import {
  isLoopbackEndpoint,
  RESTART_GRACE_MS,
  type ServiceCandidate,
} from '@/common/fleet/service-members';
import type { RoleDescriptor } from '@/common/monitoring/role';
import type { RolePage } from '@/common/monitoring/role-view';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { type StoredStatusFields, statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { isLiveSql, statusColumns } from '@/server/fleet/nodes/status-sql';

/** A role on one node, as last reported. */
export interface ReportedCandidate extends ServiceCandidate {
  readonly role: Pick<
    RoleDescriptor,
    'id' | 'pack' | 'summary' | 'reason' | 'sinceMs' | 'isDetected'
  >;
  readonly service: string;
  readonly nodeId: string;
  readonly nodeName: string;
  readonly zone: string;
  readonly signs: NodeSigns;
  readonly isLive: boolean;
  readonly isGossiping: boolean;
  readonly probeFailure: string | null;
  readonly needsSetUp: boolean;
}

interface CandidateRow extends StoredStatusFields {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly zone: string;
  readonly role: Omit<RoleDescriptor, 'path' | 'healthyIf' | 'checks'>;
  readonly isLive: boolean;
  readonly isRestarting: boolean;
  readonly isRetiring: boolean;
  readonly probeFailure: string | null;
  readonly needsSetUp: boolean;
  readonly gossipAddresses: readonly string[];
  readonly hostAddresses: readonly string[];
}

const IS_LIVE = isLiveSql({ node: '"Node"', staleBefore: '$1' });

/** Its agent stopped in an orderly way, and its host did not. */
const IS_RESTARTING = `"Node".admission = 'active' AND "Node"."lastReportAt" > $2 AND coalesce((
  SELECT kind = 'agent-stopped' AND text NOT LIKE '%${HOST_SHUTDOWN}' FROM "TimelineEntry" entry
  WHERE entry."nodeId" = "Node".id AND kind IN ('agent-started', 'agent-stopped')
    AND at > "Node"."lastReportAt" - interval '1 minute'
  ORDER BY at DESC, entry.id DESC LIMIT 1), false)`;

/** With gossip off, an agent is alone in a cluster on loopback. A demo's agents have peers there. */
const GOSSIP_ADDRESSES = `CASE WHEN "gossipAddresses"[1] ~ '^(127\\.|\\[::1\\])' AND NOT EXISTS (
    SELECT FROM "NodeDocument" seen WHERE seen."nodeId" = "Node".id AND seen.kind = 'membership'
      AND (SELECT sum(value::int) FROM jsonb_each_text(seen.json -> 'counts') WHERE key <> 'left') > 1
  ) THEN '{}' ELSE "gossipAddresses" END`;

/** Whether a collector of the pack of the role `doc` lacks its configuration on that node. */
export const NEEDS_SET_UP = `(doc."nodeId", doc.json ->> 'pack') IN (SELECT "nodeId", coalesce(status ->> 'pack', '')
  FROM "NodeCollector" WHERE state = 'missing-configuration') IS TRUE`;

/** @param name of one service; all services without it */
export async function findCandidates(
  sql: Sql,
  nowMs: number,
  name?: string,
): Promise<ReportedCandidate[]> {
  const { rows } = await sql.query<CandidateRow>(
    `SELECT "Node".id AS "nodeId", "Node".name AS "nodeName", ${ZONE_OF_NODE} AS zone,
       ${statusColumns('"Node"')}, doc.json - '{path,healthyIf,checks,probes}'::text[] AS role,
       ${IS_LIVE} AS "isLive", CASE WHEN ${IS_LIVE} THEN false ELSE ${IS_RESTARTING} END AS "isRestarting",
       ${GOSSIP_ADDRESSES} AS "gossipAddresses", "lastAddress" || addresses AS "hostAddresses",
       '${DRAINING_GROUP}' = ANY("Node".groups) AS "isRetiring",
       probed.status -> 'problem' ->> 'title' AS "probeFailure",
       ${NEEDS_SET_UP} AS "needsSetUp"
     FROM "NodeDocument" doc JOIN "Node" ON "Node".id = doc."nodeId"
       LEFT JOIN "ServiceReachability" probed
         ON probed."hasProblem" AND (probed."nodeId", probed."roleId") = (doc."nodeId", doc.key)
     WHERE doc.kind = 'role' AND doc.key <> '${ALL_KEYS}' AND doc.json ->> 'health' IS NOT NULL
       AND "Node".admission <> 'revoked'
       AND ($3::text IS NULL OR coalesce(doc.json ->> 'name', doc.key) = $3)
     ORDER BY doc.key, lower("Node".name), "Node".id`,
    [new Date(nowMs - STALE_AFTER_MS), new Date(nowMs - RESTART_GRACE_MS), name ?? null],
  );
  return rows.map(candidateOf);
}

function candidateOf(row: CandidateRow): ReportedCandidate {
  const { nodeId, nodeName, zone, role, isLive } = row;
  const { health, endpoints } = role;
  return {
    ...{ nodeId, nodeName, zone, role, isLive, health, ...(endpoints && { endpoints }) },
    service: role.name ?? role.id,
    signs: statusFieldsOf(row),
    probeFailure: row.probeFailure,
    needsSetUp: row.needsSetUp,
    isUp: isLive || row.isRestarting,
    isDraining: role.isDraining === true || row.isRetiring,
    isGossiping: row.gossipAddresses.length > 0,
    nodeAddresses: addressesOf(row),
  };
}

/** Those that the node gossips, as in DNS. Without gossip, its own, starting with its connection's. */
function addressesOf({ gossipAddresses, hostAddresses }: CandidateRow): string[] {
  if (gossipAddresses.length > 0)
    return gossipAddresses.map((socket) => socket.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''));
  const [connected = '', ...own] = hostAddresses;
  // Behind NAT or a proxy, the connection's address is not the node's.
  const ordered = own.includes(connected) || own.length === 0 ? [connected, ...own] : own;
  const reachable = ordered.filter((address) => address !== '' && !isLoopbackEndpoint({ address }));
  return reachable.length > 0 ? reachable : ordered.filter(Boolean);
}

/** The name of the service that a role belongs to. Any other text is returned unchanged. */
export async function findServiceName(sql: Sql, idOrName: string): Promise<string> {
  const { rows } = await sql.query<{ name: string | null }>(
    `SELECT min(json ->> 'name') AS name FROM "NodeDocument" WHERE kind = 'role' AND key = $1`,
    [idOrName],
  );
  return rows[0]?.name ?? idOrName;
}

/** @param ids of the service's roles */
export async function findDependents(
  sql: Sql,
  name: string,
  ids: readonly string[],
): Promise<Pick<RolePage, 'neededBy' | 'generators'>> {
  const roles = await sql.query<{ key: string }>(
    `SELECT DISTINCT key FROM "NodeDocument" WHERE kind = 'role' AND json -> 'needs' ?| $1::text[]
     ORDER BY key LIMIT 100`,
    [ids],
  );
  const generators = await sql.query<RolePage['generators'][number]>(
    `SELECT DISTINCT key AS rules, json -> 'rules' -> 0 ->> 'name' AS rule FROM "NodeDocument"
     WHERE kind = 'rules' AND key LIKE '%.generators.%' AND json -> 'services' ? $1
     ORDER BY key LIMIT 100`,
    [name],
  );
  return { neededBy: roles.rows.map(({ key }) => key), generators: generators.rows };
}
