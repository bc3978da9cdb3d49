import type { AlertMessage } from '@/common/alerting/alert-message';
import type { Incident } from '@/common/alerting/engine/incident';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { CHANGE_KINDS } from '@/server/platform/timeline/change-kinds';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';

/** The window before and after the start of an incident. */
const AROUND_MS = 30 * 60_000;
const SHOWN_MAX = 50;
const NOTIFIED_MAX = 3;
/** Related changes are not useful for more incidents than this in one message. */
const INCIDENTS_MAX = 20;
/** Maximum nodes queried. A widespread incident rarely has a node-specific cause. */
const NODES_MAX = 100;

type Entries = Pick<TimelineStore, 'within'>;

/** Events on an incident's nodes, or fleet-wide, around its start. */
export function changesAround(entries: Entries, nodeIds: readonly string[], openedMs: number) {
  return entries.within({
    kinds: CHANGE_KINDS,
    nodeIds: nodeIds.slice(0, NODES_MAX),
    fromMs: openedMs - AROUND_MS,
    untilMs: openedMs + AROUND_MS,
    limit: SHOWN_MAX,
  });
}

/** Adds the changes made shortly before each incident to a message. */
export async function withRelated(
  message: AlertMessage,
  entries: Entries,
  find: (incidentId: string) => Incident | undefined,
): Promise<AlertMessage> {
  const incidents: AlertMessage['incidents'][number][] = [];
  for (const [place, incident] of message.incidents.entries()) {
    const subjects = find(incident.id)?.subjects ?? [];
    const nodeIds = new Set(subjects.flatMap(({ condition: { nodeId } }) => nodeId ?? []));
    const isNew = place < INCIDENTS_MAX && incident.closedMs === null && nodeIds.size > 0;
    const found = isNew ? await changesAround(entries, [...nodeIds], incident.openedMs) : [];
    incidents.push({ ...incident, related: found.slice(-NOTIFIED_MAX).map(inWords) });
  }
  return { ...message, incidents };
}

function inWords({ nodeName, text, actor }: TimelineEntry): string {
  const who = actor === 'agent' || actor === 'server' ? '' : ` (${actor})`;
  return `${nodeName === null ? '' : `${nodeName} `}${text}${who}`;
}
