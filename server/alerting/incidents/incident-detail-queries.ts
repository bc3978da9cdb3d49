import type { Condition } from '@/common/alerting/alert';
import { sharedText } from '@/common/alerting/engine/cause';
import { hasMoved } from '@/common/alerting/engine/merge-saved';
import {
  type Suppression,
  suppressionText,
  withheldBy,
} from '@/common/alerting/engine/suppression';
import type {
  ChannelNotification,
  IncidentDetail,
  IncidentEvent,
  IncidentMember,
} from '@/common/alerting/incident';
import { notificationText } from '@/common/alerting/notification-text';
import { AppError } from '@/common/base/errors';
import type { EvidenceSummary } from '@/common/monitoring/check-evidence';
import type { Database } from '@/server/db/database';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { utcText } from '@/server/platform/utc-text';
import { deliveriesOfIncident } from '../channels/delivery-store';
import { findDriftedRules } from './drifted-rule-queries';
import { INCIDENT_COLUMNS, incidentRows, type StoredRow } from './incident-row';
import { changesAround } from './related-changes';
import { findStoppedUnits } from './stopped-unit-queries';
import { findTargetNode } from './target-node-queries';
import { type FindUndelivered, findUndelivered } from './undelivered-queries';

const MEMBERS_MAX = 500;
const EVENTS_MAX = 500;

/** @throws {AppError} NOT_FOUND */
export async function findIncident(
  database: Database,
  entries: TimelineStore,
  incidentId: string,
  nowMs: number,
): Promise<IncidentDetail> {
  const id = BigInt(incidentId);
  const { rows } = await database.query<StoredRow & { readonly cause: string }>(
    `SELECT ${INCIDENT_COLUMNS}, incident.cause FROM "AlertIncident" incident WHERE id = $1`,
    [id],
  );
  const [row] = await incidentRows(database, rows);
  if (row === undefined) throw new AppError('NOT_FOUND', `Alert ${incidentId} not found.`);
  const [{ members, conditions }, events, deliveries] = await Promise.all([
    findMembers(database, id, row.notifications ?? []),
    findEvents(database, id),
    deliveriesOfIncident(database, id),
  ]);
  const startMs = events.findLast(({ kind }) => kind === 'opened')?.atMs ?? row.openedMs;
  const targetNode = await findTargetNode(database, members[0]?.monitor?.target);
  const subjects = [...members, { nodeId: targetNode?.id ?? null, check: null }];
  const related = await changesAround({ database, entries }, subjects, startMs);
  const nodeIds = subjects.flatMap(({ nodeId }) => nodeId ?? []);
  const driftedRules = await findDriftedRules(database, nodeIds, startMs);
  const shared = row.check === null ? sharedText(rows[0]?.cause ?? '') : [];
  return {
    ...row,
    shared,
    members,
    events,
    deliveries,
    startMs,
    related,
    driftedRules,
    stoppedUnits: await findStoppedUnits(database, conditions, nowMs),
    ...(targetNode && { targetNode }),
  };
}

interface StoredMember {
  readonly condition: Condition;
  readonly incidentId: string;
  readonly isSettled: boolean;
  /** It is a check that has recovered, and its node has an open alert. */
  readonly isNodeDown: boolean;
  readonly isGone: boolean;
  readonly isNodeRemoved: boolean;
  readonly hold: Suppression | null;
  /** The node's current output, if it concerns the same problem. */
  readonly output: string | null;
  readonly evidence: EvidenceSummary | null;
  /** The channels for which the problem was queued and its resolution was not. */
  readonly recipients:
    | readonly { readonly id: string; readonly name: string; readonly isOn: boolean }[]
    | null;
  /** The channels for which any of its changes was queued. */
  readonly queuedFor: readonly string[];
}

/** An incident opens after its failure, by minutes if the node has just returned. */
const EVIDENCE = `SELECT jsonb_build_object('id', found.id::text, 'processes', found.processes,
    'atMs', round(extract(epoch FROM found.at) * 1000), 'hasLog', found.log IS NOT NULL)
  FROM "CheckEvidence" found
  WHERE found."nodeId" = member."nodeId" AND found."check" = member."check"
    AND found.item = coalesce(member.condition->>'item', '')
    AND found.at >= least(incident."openedAt",
      to_timestamp((member.condition->>'sinceMs')::float8 / 1000)) - interval '5 minutes'
    AND found.at <= coalesce(incident."closedAt", 'infinity')
  ORDER BY found.at DESC LIMIT 1`;

async function findMembers(
  database: Database,
  id: bigint,
  notifications: readonly ChannelNotification[],
): Promise<{ members: IncidentMember[]; conditions: Condition[] }> {
  const { rows } = await database.query<StoredMember>(
    `SELECT member.condition, member."isGone", member.hold,
       incident.id::text AS "incidentId", incident."isSettled",
       member.severity = 'ok' AND member.condition->>'kind' = 'check' AND EXISTS (
         SELECT FROM "AlertMember" node WHERE node."nodeId" = member."nodeId"
           AND node.key = 'node:' || member."nodeId" AND node.severity <> 'ok') AS "isNodeDown",
       member."nodeId" <> '' AND NOT EXISTS (
         SELECT FROM "Node" WHERE id = member."nodeId") AS "isNodeRemoved",
       CASE WHEN member.condition->>'item' IS NULL THEN now.output ELSE item->>'output' END AS output,
       (${EVIDENCE}) AS evidence,
       (SELECT jsonb_agg(jsonb_build_object('id', channel.id, 'name', channel.name,
          'isOn', channel."isOn") ORDER BY channel.name)
        FROM "AlertTold" told JOIN "AlertChannel" channel ON channel.id = told."channelId"
        WHERE told."incidentId" = member."incidentId"
          AND coalesce(told.members->member.key->>'severity', 'ok') <> 'ok') AS recipients,
       ARRAY(SELECT told."channelId" FROM "AlertTold" told
         WHERE told."incidentId" = member."incidentId" AND told.members ? member.key) AS "queuedFor"
     FROM "AlertMember" member JOIN "AlertIncident" incident ON incident.id = member."incidentId"
     LEFT JOIN "NodeCheck" now ON now."nodeId" = member."nodeId" AND now."check" = member."check"
       AND member.severity <> 'ok' AND now.state NOT IN ('ok', 'pending')
     LEFT JOIN LATERAL (SELECT item FROM jsonb_path_query(now.items, '$[*]') item
       WHERE item->>'name' = member.condition->>'item' LIMIT 1) listed ON true
     WHERE member."incidentId" = $1
     ORDER BY member.condition ? 'isUnreachable', member.rank, member."nodeName", member.key LIMIT ${MEMBERS_MAX}`,
    [id],
  );
  const undeliveredOf = await findUndelivered(database, id, notifications);
  return {
    members: rows.map((row) => memberOf(row, undeliveredOf)),
    conditions: rows.map(({ condition }) => condition),
  };
}

function memberOf(stored: StoredMember, undeliveredOf: FindUndelivered): IncidentMember {
  const { condition, isGone, output, recipients, evidence } = stored;
  const undelivered = undeliveredOf(stored);
  const toldTo = (recipients ?? [])
    .filter(({ id }) => undelivered.every(({ channelId }) => channelId !== id))
    .map(({ name }) => name);
  const { key, kind, nodeId, nodeName, check, severity, sinceMs, isFlapping } = condition;
  const { item, monitor, isMissing, neverWorked, isUnreachable } = condition;
  return {
    key,
    kind,
    nodeId,
    nodeName,
    check,
    severity,
    sinceMs,
    isFlapping,
    ...(item !== undefined && { item }),
    ...(monitor && { monitor }),
    ...(isMissing && { isMissing }),
    ...(neverWorked && { neverWorked }),
    ...(isUnreachable && { isUnreachable }),
    ...(isGone && { isGone }),
    ...(stored.isNodeRemoved && { isNodeRemoved: true }),
    ...(evidence && { evidence }),
    text: output ?? condition.text,
    link: condition.link ?? '',
    toldTo,
    why: [whyOf(stored), ...undelivered.map(notificationText)].filter(Boolean).join('; '),
  };
}

function whyOf(stored: StoredMember): string {
  const { condition, hold, isGone, recipients } = stored;
  if (hasMoved(stored, stored.incidentId)) return 'duplicate alert';
  if (isGone) return 'no longer monitored';
  // The delivery state explains this, with the channel's name.
  if (withheldBy(hold).length > 0) return '';
  if (hold !== null) return suppressionText(hold, utcText);
  if (condition.severity === 'ok') return recoveryText(stored);
  return recipients ? '' : 'notification pending';
}

/** Only a notification that is about to be queued is called pending. */
function recoveryText({ recipients, isSettled, isNodeDown }: StoredMember): string {
  if (recipients === null) return 'OK';
  if (isSettled) return 'resolved notification not sent';
  if (isNodeDown) return 'resolved notification withheld until the node reports';
  return recipients.some(({ isOn }) => isOn)
    ? 'resolved notification pending'
    : 'resolved notification withheld: the channel is disabled';
}

async function findEvents(database: Database, id: bigint): Promise<readonly IncidentEvent[]> {
  const { rows } = await database.query<
    Pick<IncidentEvent, 'kind' | 'actor' | 'text'> & { id: bigint; at: Date }
  >(
    `SELECT id, at, kind, actor, text FROM "AlertEvent" WHERE "incidentId" = $1
     ORDER BY id DESC LIMIT ${EVENTS_MAX}`,
    [id],
  );
  return rows
    .map(({ id, at, ...event }) => ({ ...event, id: String(id), atMs: at.getTime() }))
    .reverse();
}
