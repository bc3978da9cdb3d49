import type { CheckOnNode } from '@/app/_components/check-actions';
import {
  type DeliveryRow,
  type IncidentDetail,
  type IncidentEvent,
  type IncidentMember,
  NOT_NOTIFIED,
} from '@/common/alerting/incident';

/** An incident member that is a check on a managed node. */
interface CheckMember extends IncidentMember {
  readonly nodeId: string;
  readonly check: string;
}

/** The member to explain: the selected one, or else the most severe open one. */
export function explainedMember(
  members: readonly IncidentMember[],
  wanted: string | null,
): CheckMember | undefined {
  const checks = members.filter(isCheck);
  return checks.find(({ key }) => key === wanted) ?? checks[0];
}

export function isCheck(member: IncidentMember): member is CheckMember {
  const { kind, nodeId, check, isNodeRemoved } = member;
  return kind === 'check' && nodeId !== null && check !== null && !isNodeRemoved;
}

export function checkOf({ nodeId, check, item }: CheckMember): CheckOnNode {
  return { nodeId, check, item };
}

export function nodeOf(member?: IncidentMember): { id: string; name: string } | undefined {
  return member?.nodeId ? { id: member.nodeId, name: member.nodeName } : undefined;
}

const REASONS_MAX = 3;

/** The title may have slightly older numbers. */
function wording(text: string): string {
  return text.toLowerCase().replace(/\d[\d.,]*/g, '0');
}

/** The part of a problem's output that the title does not already say. */
export function beyondTitle(text: string, title: string): string {
  const ends = [...text.matchAll(/$|\n|[;.] | \(/g)].map(({ index }) => index);
  const end = ends.findLast((at) => wording(title).includes(wording(text.slice(0, at)))) ?? 0;
  return text
    .slice(end)
    .replace(/^[;.]?\s*/, '')
    .replace(/^\(([^()]*)\)$/, '$1');
}

/** An event's text, without repeating the title. */
export function eventText({ kind, text }: IncidentEvent, title: string): string {
  if (kind === 'opened' && wording(text) === wording(title)) return 'Alert opened';
  if (kind === 'opened' && text === `reopened: ${title}`) return 'Alert reopened';
  return kind === 'closed' && text === title ? 'Alert closed' : text;
}

/** Why notifications are or were suppressed. Channels report their own delivery failures. */
export function reasonsOf(incident: IncidentDetail): readonly string[] {
  const { closedMs, toldMs, events, members, held, standing, notifications = [] } = incident;
  if (closedMs !== null) {
    const last = events.findLast(
      ({ kind, text }) => kind === 'changed' && text.startsWith(NOT_NOTIFIED),
    );
    return last && toldMs === null ? [last.text.slice(NOT_NOTIFIED.length)] : [];
  }
  if (standing === 'held') return [held];
  if (standing === 'acknowledged' || notifications.length > 0) return [];
  const reasons = members.flatMap(({ severity, why }) =>
    severity === 'ok' || why === '' ? [] : why,
  );
  return [...new Set(reasons)].slice(0, REASONS_MAX);
}

/** The week view for an alert like this one. */
export function routingPath({ worst, members: [first] }: IncidentDetail): string {
  const query = new URLSearchParams({ severity: worst });
  const { nodeId, check, item, kind, isNodeRemoved } = first ?? {};
  const node = !isNodeRemoved && nodeId;
  for (const [name, value] of Object.entries({
    node,
    check,
    item,
    down: kind === 'node' && 'true',
  }))
    if (value) query.set(name, value);
  return `/alerts/routing?${query}`;
}

export type TimelineLine =
  | { readonly is: 'event'; readonly atMs: number; readonly event: IncidentEvent }
  | { readonly is: 'delivery'; readonly atMs: number; readonly delivery: DeliveryRow };

/**
 * Events and notifications, newest first. Delivery records are more detailed, so they replace
 * notification events for as long as they are retained.
 */
export function timelineOf(
  events: readonly IncidentEvent[],
  deliveries: readonly DeliveryRow[],
): readonly TimelineLine[] {
  const keptMs = Math.min(...deliveries.map(({ createdMs }) => createdMs));
  const lines: TimelineLine[] = [
    ...deliveries.map((delivery) => {
      return { is: 'delivery', atMs: delivery.createdMs, delivery } as const;
    }),
    ...events
      .filter(({ kind, atMs }) => kind !== 'told' || atMs < keptMs)
      .map((event) => ({ is: 'event', atMs: event.atMs, event }) as const),
  ];
  return lines.sort((one, other) => other.atMs - one.atMs);
}
