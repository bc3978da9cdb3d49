import { type NodeSigns, STALE_AFTER_MS } from '@/common/fleet/node';
import type { Sql, SqlValue } from '@/server/db/database';
import { type StoredStatusFields, statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { isLiveSql, statusColumns } from '@/server/fleet/nodes/status-sql';
import { rolesSql } from './roles/roles-sql';

/** A node's alert details and status. */
export interface WatchedNode extends NodeSigns {
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
  readonly zone: string;
  readonly groups: readonly string[];
  readonly roles: readonly string[];
  /** Why a device's last poll failed. */
  readonly pollError: string | null;
}

interface StoredNode extends StoredStatusFields {
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
  readonly zone: string;
  readonly memberOf: readonly string[];
  readonly roles: readonly string[];
  /** Why a device's last poll failed. */
  readonly pollError: string | null;
}

export async function findNodes(sql: Sql, nodeIds: readonly string[]) {
  return readNodes(sql, 'node.id = ANY($1::text[])', [nodeIds]);
}

export async function findActiveNodes(sql: Sql) {
  return readNodes(sql, "node.admission = 'active'", []);
}

/** Matches node names or hostnames. `names` must be in lower case. */
export async function findNodesNamed(sql: Sql, names: readonly string[]) {
  const isNamed = '(lower(node.name) = ANY($1::text[]) OR lower(node.hostname) = ANY($1::text[]))';
  return readNodes(sql, `node.admission = 'active' AND ${isNamed}`, [names]);
}

/** Nodes that have reported before but are now stale or quarantined, and devices whose polls fail. */
export async function findStaleNodes(sql: Sql, nowMs: number) {
  const isLive = isLiveSql({ node: 'node', staleBefore: '$1' });
  return readNodes(
    sql,
    `node.admission = 'quarantined' OR node.admission = 'active' AND NOT ${isLive}
     AND coalesce(node."deviceState" <> 'pending', node."lastReportAt" IS NOT NULL)`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
}

async function readNodes(
  sql: Sql,
  condition: string,
  values: readonly SqlValue[],
): Promise<readonly WatchedNode[]> {
  const { rows } = await sql.query<StoredNode>(
    `SELECT node.id, node.name, node.hostname, COALESCE(NULLIF(node.zone, ''), 'default') AS zone, node."memberOf",
       ${rolesSql('node')} AS roles,
       (SELECT error FROM "Device" WHERE "nodeId" = node.id) AS "pollError",
       ${statusColumns('node')}
     FROM "Node" node WHERE ${condition}`,
    values,
  );
  return rows.map(({ memberOf, id, name, hostname, zone, roles, pollError, ...signs }) => {
    return {
      id,
      name,
      hostname,
      zone,
      groups: memberOf,
      roles,
      pollError,
      ...statusFieldsOf(signs),
    };
  });
}

/** The node fields of a condition. */
export function placeOf({ id, name, zone, groups, roles }: WatchedNode) {
  return { nodeId: id, nodeName: name, zone, groups, roles };
}
