import type { Severity } from '@/common/alerting/alert';
import { INCIDENT_STATUSES } from '@/common/alerting/alert-query';
import { type Suppression, suppressionText } from '@/common/alerting/engine/suppression';
import { handlingOf } from '@/common/alerting/handling';
import type { ChannelNotification, IncidentRow } from '@/common/alerting/incident';
import type { Acknowledgement } from '@/common/alerting/silence';
import type { Sql } from '@/server/db/database';
import { utcText } from '@/server/platform/utc-text';
import { findNotifications } from './notification-queries';

/** Whether "AlertIncident" incident was closed with a subject that did not recover. */
export const IS_GONE = `(incident."closedAt" IS NOT NULL AND EXISTS (
  SELECT FROM "AlertMember" gone WHERE gone."incidentId" = incident.id AND gone."isGone"))`;

/** A row of "AlertIncident" incident, for lists and for its page. */
export const INCIDENT_COLUMNS = `incident.id, incident.title, incident.severity, incident.rank,
  incident.worst, incident."openedAt", incident."closedAt", incident.ack, incident.standing,
  incident.hold, incident.open, incident.members, incident."nodeId", incident."nodeName",
  incident."check", ${IS_GONE} AS "isGone"`;

export interface StoredRow {
  readonly id: bigint;
  readonly title: string;
  readonly severity: Severity | 'ok';
  readonly rank: number;
  readonly worst: Severity;
  readonly openedAt: Date;
  readonly closedAt: Date | null;
  readonly ack: Acknowledgement | null;
  readonly standing: string;
  readonly hold: Suppression | null;
  readonly open: number;
  readonly members: number;
  readonly nodeId: string;
  readonly nodeName: string;
  readonly check: string;
  readonly isGone: boolean;
}

/** Completes stored rows with their delivery state. */
export async function incidentRows(sql: Sql, stored: readonly StoredRow[]): Promise<IncidentRow[]> {
  const notifications = await findNotifications(
    sql,
    stored.map(({ id }) => id),
  );
  return stored.map((row) => incidentRow(row, notifications.get(String(row.id)) ?? []));
}

function incidentRow(
  stored: StoredRow,
  notifications: readonly ChannelNotification[],
): IncidentRow {
  const { id, title, severity, worst, openedAt, closedAt, ack, open, members, hold } = stored;
  const { nodeId, nodeName, check } = stored;
  const delivered = notifications.flatMap(({ deliveredMs }) => deliveredMs ?? []);
  return {
    id: String(id),
    title,
    severity,
    worst,
    ack,
    open,
    openedMs: openedAt.getTime(),
    closedMs: closedAt?.getTime() ?? null,
    ...(stored.isGone && { isGone: true }),
    subjects: members,
    node: nodeId === '' ? null : { id: nodeId, name: nodeName },
    check: check === '' ? null : check,
    standing: INCIDENT_STATUSES.find((one) => one === stored.standing) ?? 'needs-you',
    handling:
      closedAt !== null || stored.standing === 'needs-you' ? null : handlingOf(ack !== null, hold),
    held: hold === null ? '' : suppressionText(hold, utcText),
    toldMs: delivered.length === 0 ? null : Math.max(...delivered),
    notifications,
  };
}
