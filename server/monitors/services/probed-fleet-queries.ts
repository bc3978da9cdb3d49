import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { CheckTraits } from '@/common/monitoring/check-traits';
import type { RoleDescriptor } from '@/common/monitoring/role';
import type { Sql } from '@/server/db/database';
import { checkDefinitionSql } from '@/server/db/document-sql';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT, isLiveSql } from '@/server/fleet/nodes/status-sql';
import type { ProbingNode } from '../probing-node-queries';

export interface FleetNode extends ProbingNode {
  readonly zone: string;
  readonly isLive: boolean;
  readonly lastReportMs: number;
  /** The main ones of its interfaces. */
  readonly addresses: readonly string[];
  /** Where its connection to the server comes from. */
  readonly lastAddress: string;
  /** With their ports. */
  readonly gossipAddresses: readonly string[];
}

/** A role with a safe request, on one node. */
export interface ProbedMember extends Pick<RoleDescriptor, 'health' | 'checks'> {
  readonly nodeId: string;
  readonly roleId: string;
  readonly service: string;
  readonly isDraining: boolean;
  readonly probes: NonNullable<RoleDescriptor['probes']>;
}

export async function findProbedMembers(sql: Sql): Promise<readonly ProbedMember[]> {
  const { rows } = await sql.query<ProbedMember>(
    `SELECT "nodeId", key AS "roleId", coalesce(json ->> 'name', key) AS service,
       json ->> 'health' AS health, json -> 'checks' AS checks, json -> 'probes' AS probes,
       (json -> 'isDraining' = 'true') IS TRUE AS "isDraining"
     FROM "NodeDocument" WHERE kind = 'role' AND json -> 'probes' IS NOT NULL`,
  );
  return rows;
}

/** A role with a port, on one node. */
export interface ListeningMember extends Pick<ProbedMember, 'nodeId' | 'roleId' | 'service'> {
  readonly endpoints: NonNullable<RoleDescriptor['endpoints']>;
  readonly probes: ProbedMember['probes'] | null;
  readonly isDetected: boolean;
}

export async function findListeningMembers(
  sql: Sql,
  nodeIds: readonly string[],
): Promise<readonly ListeningMember[]> {
  const { rows } = await sql.query<ListeningMember>(
    `SELECT "nodeId", key AS "roleId", coalesce(json ->> 'name', key) AS service,
       json -> 'endpoints' AS endpoints, json -> 'probes' AS probes, json ? 'isDetected' AS "isDetected"
     FROM "NodeDocument" WHERE kind = 'role' AND json ? 'endpoints' AND "nodeId" = ANY($1::text[])`,
    [nodeIds],
  );
  return rows;
}

/** The admitted nodes with an agent, in an order that spreads the probes over them. */
export async function findFleetNodes(sql: Sql, nowMs: number): Promise<readonly FleetNode[]> {
  const { rows } = await sql.query<FleetNode>(
    `SELECT id, name, capabilities, ${ZONE_OF_NODE} AS zone, addresses, "lastAddress",
       "gossipAddresses", ${isLiveSql({ staleBefore: '$1' })} IS TRUE AS "isLive",
       coalesce(extract(epoch FROM "lastReportAt") * 1000, 0)::float8 AS "lastReportMs"
     FROM "Node" WHERE admission IN ('active', 'quarantined') AND ${HAS_AGENT} ORDER BY md5(id)`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}

/** The traits of these nodes' checks that name systemd units or explain probes. */
export async function findCheckTraits(
  sql: Sql,
  nodeIds: readonly string[],
): Promise<readonly { nodeId: string; check: string; traits: CheckTraits }[]> {
  const { rows } = await sql.query<{ nodeId: string; check: string; traits: CheckTraits }>(
    `SELECT * FROM (
       SELECT "nodeId", "check", ${checkDefinitionSql("json -> 'traits'", '"NodeCheck"')} AS traits
       FROM "NodeCheck" WHERE "nodeId" = ANY($1::text[]) AND applies
     ) defined WHERE traits ?| '{units,explainsProbes}'`,
    [nodeIds],
  );
  return rows;
}
