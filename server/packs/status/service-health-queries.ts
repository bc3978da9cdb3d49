import { grouped } from '@/common/base/grouped';
import type { PackNodeRow } from '@/common/packs/pack-revision';
import { type MemberProbe, type NodeService, probeText } from '@/common/packs/service-health';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { NEEDS_SET_UP } from '@/server/monitoring/roles/service-queries';

interface Row extends Omit<NodeService, 'needsSetUp'> {
  readonly needsSetUp: boolean;
  readonly nodeId: string;
  readonly roleId: string;
  /** The confirmed problem of its regular probes. */
  readonly problem: string | null;
  /** A regular probe has changed, which is not confirmed yet. */
  readonly isDoubted: boolean;
}

/**
 * Adds the health of each node's services.
 * @param probes results from just now, which add to those of the regular probes
 */
export async function withServices(
  sql: Sql,
  nodes: readonly PackNodeRow[],
  probes: readonly MemberProbe[] = [],
): Promise<PackNodeRow[]> {
  const { rows } = await sql.query<Row>(
    `SELECT doc."nodeId", key AS "roleId", COALESCE(json ->> 'name', key) AS name,
       json ->> 'health' AS health, json ->> 'reason' AS reason, json ? 'isDetected' AS "isDetected",
       status -> 'problem' ->> 'title' AS problem, ${NEEDS_SET_UP} AS "needsSetUp",
       (status @? '$.paths[*] ? (@.isLocal == true || @.isClient == true).last.changedMs') IS TRUE AS "isDoubted",
       COALESCE(CASE WHEN status -> 'isPaused' = 'false' THEN jsonb_path_query_array(status,
         '$.paths[*] ? (@.isLocal == false && !exists(@.unknownReason)
           && (@.last.response == "ok" || @.last.response == "redirect")).nodeName') END, '[]') AS "reachedFrom"
     FROM "NodeDocument" doc LEFT JOIN "ServiceReachability" probed
       ON (probed."nodeId", probed."roleId") = (doc."nodeId", doc.key)
     WHERE kind = 'role' AND key <> $2 AND json ->> 'health' IS NOT NULL
       AND doc."nodeId" = ANY($1::text[])
     ORDER BY 3`,
    [nodes.map(({ nodeId }) => nodeId), ALL_KEYS],
  );
  const byNode = grouped(rows, ({ nodeId }) => nodeId);
  const byMember = grouped(probes, ({ memberId, roleId }) => `${memberId} ${roleId}`);
  return nodes.map((node) => ({
    ...node,
    services: (byNode.get(node.nodeId) ?? []).map((row) =>
      serviceOf(row, node.isLive, byMember.get(`${row.nodeId} ${row.roleId}`) ?? []),
    ),
  }));
}

function serviceOf(row: Row, isLive: boolean, probes: readonly MemberProbe[]): NodeService {
  const { name, isDetected, problem } = row;
  const of = (health: NodeService['health'], reason: string): NodeService => ({
    ...{ name, health, reason, isDetected },
    reachedFrom: [],
  });
  if (!isLive) return of('unknown', 'the node is offline');
  if (row.health !== 'passing') return of(row.health, row.reason);
  const failed = probes.find(hasFailed);
  if (failed !== undefined) return of('failing', probeText(failed));
  if (problem !== null) return of('failing', problem);
  if (row.isDoubted) return of('unknown', 'a probe has failed, which is not confirmed yet');
  const reached = probes
    .filter(({ isLocal, response }) => !isLocal && (response === 'ok' || response === 'redirect'))
    .map(({ nodeName }) => nodeName);
  const reachedFrom = [...new Set(probes.length > 0 ? reached : row.reachedFrom)].sort();
  return { ...of('passing', ''), reachedFrom, ...(row.needsSetUp && { needsSetUp: true }) };
}

/** Another node may never have been allowed to connect, so only a client that was counts. */
function hasFailed({ response, usual, isLocal, isClient }: MemberProbe): boolean {
  if ((response !== 'error' && response !== 'none') || response === usual) return false;
  return isLocal || (isClient && usual !== undefined);
}
