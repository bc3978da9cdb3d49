import { STALE_AFTER_MS } from '@/common/fleet/node';
import { ROLE_CLIENTS_MAX, type RoleClient, type RolePage } from '@/common/monitoring/role-view';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { HAS_AGENT, isLiveSql } from '@/server/fleet/nodes/status-sql';
import type { MatchedNode } from './client-matcher';

export interface SampledNode extends MatchedNode {
  /** Its agent can sample connections. */
  readonly isSupported: boolean;
}

/** The admitted nodes that have an agent, with their addresses and their services' sockets. */
export async function findSampledNodes(sql: Sql, nowMs: number): Promise<SampledNode[]> {
  const { rows } = await sql.query<SampledNode>(
    `SELECT id,
       addresses || ARRAY(SELECT regexp_replace(socket, '^\\[|\\]?:\\d+$', '', 'g')
         FROM unnest("gossipAddresses") socket) AS addresses,
       ${isLiveSql({ staleBefore: '$1' })} AS "isLive",
       coalesce(capabilities ? 'connection-samples', false) AS "isSupported",
       (SELECT coalesce(jsonb_agg(socket || jsonb_build_object('roleId', doc.key)), '[]')
        FROM "NodeDocument" doc, jsonb_path_query(doc.json, 'lax $.endpoints[*]') socket
        WHERE doc."nodeId" = "Node".id AND doc.kind = 'role' AND doc.key <> '${ALL_KEYS}'
       ) AS sockets
     FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT}`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return [...rows];
}

/** @param ids of the service's roles */
export async function findClientsOf(
  sql: Sql,
  ids: readonly string[],
): Promise<Pick<RolePage, 'clients' | 'clientCount'>> {
  const { rows } = await sql.query<RoleClient & { total: number }>(
    `SELECT node.id AS "nodeId", node.name, count(*) OVER ()::int4 AS total,
       (extract(epoch FROM max(used."lastUsedAt")) * 1000)::float8 AS "lastUsedMs",
       ARRAY(SELECT DISTINCT coalesce(doc.json ->> 'name', doc.key) FROM "NodeDocument" doc
         WHERE doc."nodeId" = node.id AND doc.kind = 'role' AND doc.json ->> 'health' IS NOT NULL
         ORDER BY 1) AS services
     FROM "ServiceClient" used JOIN "Node" node ON node.id = used."nodeId"
     WHERE used."roleId" = ANY($1::text[]) GROUP BY node.id
     ORDER BY "lastUsedMs" DESC, lower(node.name), node.id LIMIT ${ROLE_CLIENTS_MAX}`,
    [ids],
  );
  return {
    clients: rows.map(({ total: _total, ...client }) => client),
    clientCount: rows[0]?.total ?? 0,
  };
}
