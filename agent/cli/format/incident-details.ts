import { subjectName } from '@/common/alerting/alert';
import type { DeliveryRow, IncidentDetail, IncidentMember } from '@/common/alerting/incident';
import { deliveryText, notificationText } from '@/common/alerting/notification-text';
import { formatAgo, formatDuration } from '@/common/base/duration';
import { formatBytes, formatPercent } from '@/common/base/format';
import { eventSentence } from '@/common/fleet/event-sentence';
import type { Output } from '../output';
import { timestampText } from './timestamp-text';

const MEMBERS_SHOWN = 20;

/** Incident details, most relevant first. */
export function incidentLines(
  incident: IncidentDetail,
  out: Pick<Output, 'paint'>,
  nowMs: number,
): readonly string[] {
  const { id, title, members, events, deliveries, related } = incident;
  const more = members.length - MEMBERS_SHOWN;
  return [
    out.paint('bold', `#${id} ${title}`),
    status(incident, nowMs),
    ...(incident.notifications ?? []).map(notificationText),
    ...section('Problems', members.slice(0, MEMBERS_SHOWN).map(memberLine)),
    ...(more > 0 ? [`  and ${more} more`] : []),
    ...section(
      'Top processes at the failure',
      members.slice(0, MEMBERS_SHOWN).flatMap(processLines),
    ),
    ...section(
      'Events',
      events.map(({ atMs, actor, text }) => `${timestampText(atMs)}  ${actor}: ${text}`),
    ),
    ...section('Notifications', deliveries.map(deliveryLine).toReversed()),
    ...section(
      'Related changes',
      related.toReversed().map((event) => {
        // A server before version 0.5.0 sends no sentence.
        const sentence = event.sentence ?? eventSentence({ ...event, summary: '', detail: '' });
        return `${timestampText(event.atMs)}  ${sentence}`;
      }),
    ),
  ];

  function section(name: string, lines: readonly string[]): readonly string[] {
    return lines.length === 0
      ? []
      : ['', out.paint('dim', name), ...lines.map((one) => `  ${one}`)];
  }
}

function status(
  { ack, closedMs, held, openedMs, severity, isGone }: IncidentDetail,
  nowMs: number,
) {
  const lasted = formatDuration((closedMs ?? nowMs) - openedMs);
  const ending = isGone ? 'closed without a recovery' : 'resolved';
  if (closedMs !== null) return `${ending} ${formatAgo(closedMs, nowMs)}, after ${lasted}`;
  const handling = ack === null ? held : `acknowledged by ${ack.by}`;
  return [`${severity} for ${lasted}`, handling].filter(Boolean).join('; ');
}

function memberLine(member: IncidentMember): string {
  const { nodeName, severity, text, why, isGone } = member;
  const name = [subjectName(member), nodeName].filter(Boolean).join(' on ');
  if (isGone) return `${name}: ${why}`;
  return [`${name}: ${severity}`, text, why].filter(Boolean).join(', ');
}

function deliveryLine(delivery: DeliveryRow): string {
  const { createdMs, response } = delivery;
  return `${timestampText(createdMs)}  ${deliveryText(delivery)}${response && `: ${response}`}`;
}

function processLines({ nodeName, evidence }: IncidentMember): readonly string[] {
  if (!evidence?.processes) return [];
  const cpu = evidence.processes.by_cpu.map(
    (one) => `${one.name} ${formatPercent(one.cpu_percent ?? 0)}`,
  );
  const memory = evidence.processes.by_memory.map(
    (one) => `${one.name} ${formatBytes(one.rss_bytes)}`,
  );
  return [`${nodeName} by CPU: ${cpu.join(', ')}`, `${nodeName} by memory: ${memory.join(', ')}`];
}
