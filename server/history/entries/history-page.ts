import type { HistoryEntry, HistoryPage, HistoryQuery } from '@/common/admin/history-entry';
import { HOUR_MS } from '@/common/base/duration';
import { grouped } from '@/common/base/grouped';
import type { TimelineEntry, TimelineKind } from '@/common/fleet/timeline';
import type { Sql } from '@/server/db/database';
import { incidentSubject } from '@/server/platform/timeline/subjects';
import { countEvents, findEvents } from './event-queries';
import { eventSelection } from './event-selection';
import { findIncidents, findIncidentsOfChecks, findRevisions } from './subject-queries';

/** The events that are read for one page. */
const EVENTS_MAX = 400;
/** Routine events within the same such period share an entry. */
const BURST_MS = 5 * 60_000;

/** Each is routine, and a new node or an upgrade causes many at once. */
const ROUTINE_KINDS: readonly TimelineKind[] = [
  'desired-state-applied',
  'group-added',
  'member-changed',
  'member-joined',
  'node-enrolled',
];

/** A page of events, grouped by alert and deployment. */
export async function historyPage(
  sql: Sql,
  { before, limit, ...filter }: HistoryQuery,
  nowMs: number,
): Promise<HistoryPage> {
  const selection = await eventSelection(sql, filter);
  const events = await findEvents(sql, selection, { before, limit: EVENTS_MAX });
  const incidentIds = await findIncidentsOfChecks(sql, events);
  const groups = [
    ...grouped(events, (event) => {
      const incidentId = incidentIds.get(event.id);
      return incidentId === undefined ? keyOf(event) : incidentSubject(incidentId);
    }),
  ];
  const shown = groups.slice(0, limit);
  const keys = shown.map(([key]) => key);
  const incidents = await findIncidents(sql, keys);
  const revisions = await findRevisions(sql, keys);
  const entries = shown.map(
    ([key, own]): HistoryEntry => ({
      key,
      events: own,
      incident: incidents.get(key) ?? null,
      revision: revisions.get(key) ?? null,
    }),
  );
  const next = cursorOf(events, groups[limit]?.[1][0]);
  const [newest, oldest] = [events[0], events.at(-1)];
  if (before !== undefined || !newest || !oldest) return { entries, next, lane: null };
  const toMs = filter.untilMs ?? Math.max(nowMs, newest.atMs);
  const fromMs = Math.min(filter.fromMs ?? Math.min(oldest.atMs, toMs - HOUR_MS), toMs - 1);
  return { entries, next, lane: await countEvents(sql, selection, { fromMs, toMs }) };
}

/** @param omitted the newest event that the page does not have */
function cursorOf(events: readonly TimelineEntry[], omitted?: TimelineEntry): string | null {
  if (omitted !== undefined) return events[events.indexOf(omitted) - 1]?.id ?? null;
  return events[EVENTS_MAX - 1]?.id ?? null;
}

function keyOf({ id, kind, subject, text, atMs, actor }: TimelineEntry): string {
  if (/^(?:incident|revision) /.test(subject)) return subject;
  const burst = `${kind} ${actor} ${Math.floor(atMs / BURST_MS)}`;
  if (ROUTINE_KINDS.includes(kind)) return burst;
  // The same thing happened on several nodes.
  return kind === 'check-state' || actor !== 'agent' ? `event ${id}` : `${burst} ${text}`;
}
