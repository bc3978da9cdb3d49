import type { AlertMessage } from '@/common/alerting/alert-message';
import type { Incident } from '@/common/alerting/engine/incident';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { CHANGE_KINDS } from '@/server/platform/timeline/change-kinds';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';

/** Before something went wrong, and after. */
const AROUND_MS = 30 * 60_000;
const SHOWN_MAX = 50;
const TOLD_MAX = 3;
/** Of more at once nobody reads what was before each. */
const INCIDENTS_MAX = 20;
/** Nodes that are asked for: of many at once the cause is rarely their own. */
const NODES_MAX = 100;

type Entries = Pick<TimelineStore, 'within'>;

/** What else happened to the nodes of an incident, or to all, around its beginning. */
export function changesAround(entries: Entries, nodeIds: readonly string[], openedMs: number) {
  return entries.within({
    kinds: CHANGE_KINDS,
    nodeIds: nodeIds.slice(0, NODES_MAX),
    fromMs: openedMs - AROUND_MS,
    untilMs: openedMs + AROUND_MS,
    limit: SHOWN_MAX,
  });
}

/** The same message with what was changed shortly before each of its incidents. */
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
    incidents.push({ ...incident, related: found.slice(-TOLD_MAX).map(inWords) });
  }
  return { ...message, incidents };
}

function inWords({ nodeName, text, actor }: TimelineEntry): string {
  const who = actor === 'agent' || actor === 'server' ? '' : ` (${actor})`;
  return `${nodeName === null ? '' : `${nodeName} `}${text}${who}`;
}
