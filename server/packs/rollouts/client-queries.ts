import { grouped } from '@/common/base/grouped';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { RoleDescriptor } from '@/common/monitoring/role';
import type { Sql } from '@/server/db/database';
import { isDefinedRoleSql } from '@/server/db/document-sql';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';

export type ObservedRole = Pick<RoleDescriptor, 'id' | 'name' | 'health' | 'reason' | 'isDraining'>;

/** An online node that uses a service of another. */
export interface ClientNode {
  readonly nodeId: string;
  readonly name: string;
  readonly definedRoles: readonly ObservedRole[];
}

/** For each service. Every node may be a client of a name server. */
const CLIENTS_MAX = 8;

/** SQL for the `ObservedRole` list of the node in this column. */
export function definedRolesSql(nodeId: string): string {
  return `(SELECT COALESCE(jsonb_agg(jsonb_strip_nulls(jsonb_build_object('id', key, 'name', json -> 'name',
      'health', json -> 'health', 'reason', json -> 'reason', 'isDraining', json -> 'isDraining'))), '[]')
    FROM "NodeDocument" doc WHERE doc."nodeId" = ${nodeId} AND ${isDefinedRoleSql('doc')})`;
}

/**
 * The clients of each node's services, preferring those with a role of their own.
 * @param nodeIds null for all nodes
 */
export async function findClientNodes(
  sql: Sql,
  nodeIds: readonly string[] | null,
  nowMs: number,
): Promise<ReadonlyMap<string, readonly ClientNode[]>> {
  const { rows } = await sql.query<ClientNode & { memberIds: string[] }>(
    `WITH served AS (
       SELECT key AS "roleId", array_agg("nodeId") AS "memberIds" FROM "NodeDocument"
       WHERE kind = 'role' AND ($1::text[] IS NULL OR "nodeId" = ANY($1::text[])) GROUP BY 1)
     SELECT "memberIds", client.*, ${definedRolesSql('client."nodeId"')} AS "definedRoles"
     FROM served, LATERAL (
       SELECT id AS "nodeId", name FROM "ServiceClient" used JOIN "Node" ON id = used."nodeId"
       WHERE used."roleId" = served."roleId" AND ${isLiveSql({ staleBefore: '$2' })}
       ORDER BY EXISTS (SELECT FROM "NodeDocument" doc
         WHERE doc."nodeId" = used."nodeId" AND ${isDefinedRoleSql('doc')}) DESC, id
       LIMIT ${CLIENTS_MAX}) client`,
    [nodeIds, new Date(nowMs - STALE_AFTER_MS)],
  );
  const pairs = rows.flatMap(({ memberIds, ...client }) =>
    memberIds.filter((id) => id !== client.nodeId).map((memberId) => ({ memberId, client })),
  );
  return new Map(
    [...grouped(pairs, ({ memberId }) => memberId)].map(([memberId, own]) => [
      memberId,
      [...new Map(own.map(({ client }) => [client.nodeId, client])).values()],
    ]),
  );
}
