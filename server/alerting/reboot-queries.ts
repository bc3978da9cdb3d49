import type { Condition } from '@/common/alerting/alert';
import type { MessageChange, MessageIncident } from '@/common/alerting/alert-message';
import type { Sql } from '@/server/db/database';

/** The reason code of `linux.unclean-reboot`. */
const UNCLEAN_REBOOT = 'unclean-reboot';
/** The times of an agent's events are not corrected for a smaller clock skew. */
const SKEW_MS_MAX = 600_000;
/** How long an unclean reboot waits for the recovery that will name it. */
const RECOVERY_MS_MAX = 300_000;

/**
 * Adds to the recovery of each node how it rebooted during its last outage. The order of the
 * timeline's rows decides, because a host's clock may be wrong after a boot.
 */
export async function changesWithReboots(
  sql: Sql,
  { changes, openedMs }: MessageIncident,
): Promise<readonly MessageChange[]> {
  const isReturn = ({ kind, to }: MessageChange): boolean => kind === 'node' && to === 'ok';
  const nodeIds = changes.filter(isReturn).flatMap(({ nodeId }) => nodeId ?? []);
  if (nodeIds.length === 0) return changes;
  const { rows } = await sql.query<{ nodeId: string; kind: string; text: string }>(
    `SELECT DISTINCT ON ("nodeId") "nodeId", kind, text FROM "TimelineEntry"
     WHERE "nodeId" = ANY($1::text[]) AND at >= $2
       AND kind IN ('host-rebooted', 'node-silent', 'member-died')
     ORDER BY "nodeId", id DESC`,
    [nodeIds, new Date(openedMs - SKEW_MS_MAX)],
  );
  return changes.map((change) => {
    const last = isReturn(change) ? rows.find(({ nodeId }) => nodeId === change.nodeId) : undefined;
    if (last?.kind !== 'host-rebooted') return change;
    return { ...change, text: `${change.text}; it ${last.text}` };
  });
}

/**
 * The unclean reboots that need no alert of their own, because the recovery of their node's alert
 * has named them, or is about to be sent.
 */
export async function findNotifiedReboots(
  sql: Sql,
  conditions: readonly Condition[],
  nowMs: number,
): Promise<readonly Condition[]> {
  const reboots = conditions.filter(
    ({ reasonCode, severity }) => reasonCode === UNCLEAN_REBOOT && severity === 'warning',
  );
  if (reboots.length === 0) return [];
  const { rows } = await sql.query<{ id: string }>(
    `SELECT DISTINCT node.id FROM "Node" node
     JOIN "AlertMember" member ON member."nodeId" = node.id AND member.key = 'node:' || node.id
     LEFT JOIN LATERAL (SELECT at, text FROM "TimelineEntry"
       WHERE "nodeId" = node.id AND kind = 'host-rebooted' ORDER BY id DESC LIMIT 1) reboot ON true
     WHERE node.id = ANY($1::text[]) AND (
       (member.severity <> 'ok' OR member."changedAt" > $2) AND EXISTS (
         SELECT FROM "AlertTold" told WHERE told."incidentId" = member."incidentId"
           AND told.members->member.key->>'severity' <> 'ok')
       OR EXISTS (
         SELECT FROM "AlertDelivery" delivery,
           jsonb_path_query(delivery.message, '$.incidents[*].changes[*]') change
         WHERE delivery."incidentIds" @> ARRAY[member."incidentId"]
           AND delivery."createdAt" >= least(reboot.at, node."sessionAt")
           AND change->>'kind' = 'node' AND change->>'nodeId' = node.id
           AND strpos(change->>'text', reboot.text) > 0))`,
    [reboots.map(({ nodeId }) => nodeId ?? ''), new Date(nowMs - RECOVERY_MS_MAX)],
  );
  return reboots.filter(({ nodeId }) => rows.some(({ id }) => id === nodeId));
}
