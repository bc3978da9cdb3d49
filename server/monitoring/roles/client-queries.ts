import { STALE_AFTER_MS } from '@/common/fleet/node';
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
