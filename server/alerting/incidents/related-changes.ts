import type { AlertSubject, Condition } from '@/common/alerting/alert';
import type { AlertMessage } from '@/common/alerting/alert-message';
import type { Incident } from '@/common/alerting/engine/incident';
import type { RelatedChange } from '@/common/alerting/incident';
import { eventLine } from '@/common/fleet/event-author';
import type { TimelineEntry, TimelineKind } from '@/common/fleet/timeline';
import type { Sql } from '@/server/db/database';
import { entriesAffecting, revisionOf } from '@/server/packs/revision-effects';
import { findFormerNumber } from '@/server/packs/revision-store';
import { RUN_KINDS } from '@/server/platform/timeline/change-kinds';
import { OWNER_SUBJECT } from '@/server/platform/timeline/subjects';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { withNodeOwners } from '../node-owner-queries';
import { changesWithReboots } from '../reboot-queries';

/** The window before and after the start of an incident. */
const AROUND_MS = 30 * 60_000;
const SHOWN_MAX = 10;
const LATER_MAX = 3;
/** Read before those that cannot affect the incident are omitted. */
const CANDIDATES_MAX = 30;
/** A notification lists only changes within this time before the incident. */
const BEFORE_MS = 10 * 60_000;
/** A rule or generator that takes a host down does so at once. */
const OUTAGE_BEFORE_MS = 60_000;
/** Per message. */
const NOTIFIED_MAX = 3;
/** Related changes are not useful for more incidents than this in one message. */
const INCIDENTS_MAX = 20;
/** Maximum nodes queried. A widespread incident rarely has a node-specific cause. */
const NODES_MAX = 100;

/** Changes to a host or its configuration. Membership, enrolment and silences break nothing. */
const NOTIFIED_KINDS: readonly TimelineKind[] = [
  'clock-jumped',
  'configuration-pushed',
  'generator-wrote',
  'node-edited',
  'rule-fixed',
];
const SHOWN_KINDS: readonly TimelineKind[] = [
  ...NOTIFIED_KINDS,
  'agent-started',
  'agent-stopped',
  'host-rebooted',
  'member-died',
];

type Entries = Pick<TimelineStore, 'within'>;

interface Stores {
  readonly database: Sql;
  readonly entries: Entries;
}

/** Events on an incident's nodes, or fleet-wide, around its start, if they can affect its checks. */
export async function changesAround(
  { database, entries }: Stores,
  subjects: readonly Pick<AlertSubject, 'nodeId' | 'check'>[],
  openedMs: number,
): Promise<readonly RelatedChange[]> {
  const nodeIds = [...new Set(subjects.flatMap(({ nodeId }) => nodeId ?? []))].slice(0, NODES_MAX);
  const checks = subjects.flatMap(({ check }) => check ?? []);
  const within = async (fromMs: number, untilMs: number): Promise<TimelineEntry[]> => {
    const span = { kinds: SHOWN_KINDS, nodeIds, fromMs, untilMs, limit: CANDIDATES_MAX };
    return possibleCauses(database, await entries.within(span), checks);
  };
  // Separate limits keep later changes from displacing the possible causes.
  const found = [
    ...(await within(openedMs - AROUND_MS, openedMs)).slice(-SHOWN_MAX),
    ...(await within(openedMs + 1, openedMs + AROUND_MS)).slice(-LATER_MAX),
  ];
  return Promise.all(found.map((entry) => withRevision(database, entry)));
}

function possibleCauses(
  sql: Sql,
  entries: readonly TimelineEntry[],
  checks: readonly string[],
): Promise<TimelineEntry[]> {
  return entriesAffecting(
    sql,
    entries.filter(({ subject }) => subject !== OWNER_SUBJECT),
    checks,
  );
}

/** Message templates add the full stop. */
function relatedText(entry: TimelineEntry): string {
  return eventLine(entry).replace(/\.$/, '');
}

async function withRevision(sql: Sql, entry: TimelineEntry): Promise<RelatedChange> {
  const revision = revisionOf(entry);
  if (revision === undefined) return entry;
  const { scope, number: to } = revision;
  return { ...entry, revision: { scope, from: await findFormerNumber(sql, scope, to), to } };
}

/** A reopened incident has a new cause, which precedes the problems that are firing now. */
function startOf(
  openedMs: number,
  conditions: readonly Pick<Condition, 'severity' | 'sinceMs'>[],
): number {
  const firing = conditions.filter(({ severity }) => severity !== 'ok');
  const earliestMs = firing.reduce((ms, { sinceMs }) => Math.min(ms, sinceMs), Infinity);
  return firing.length === 0 ? openedMs : Math.max(openedMs, earliestMs);
}

/**
 * Adds the changes made shortly before each new incident to a message, newest first and once, and
 * the reboots of nodes that have returned, and the nodes' owners and notes.
 */
export async function withRelated(
  message: AlertMessage,
  { database, entries }: Stores,
  find: (incidentId: string) => Incident | undefined,
): Promise<AlertMessage> {
  const incidents: AlertMessage['incidents'][number][] = [];
  const listed = new Set<string>();
  for (const [place, incident] of message.incidents.entries()) {
    const subjects = find(incident.id)?.subjects ?? [];
    const nodeIds = new Set(subjects.flatMap(({ condition: { nodeId } }) => nodeId ?? []));
    const isNew = place < INCIDENTS_MAX && incident.changes.some(({ from }) => from === 'ok');
    const conditions = subjects.map(({ condition }) => condition);
    const startMs = startOf(incident.openedMs, conditions);
    const before =
      isNew && nodeIds.size > 0 ? await changesBefore(entries, [...nodeIds], startMs) : [];
    const found = before.filter((entry) => !predatesOutage(entry, conditions));
    const checks = subjects.flatMap(({ condition: { check } }) => check ?? []);
    const related = [
      ...new Set((await possibleCauses(database, found, checks)).toReversed().map(relatedText)),
    ]
      .filter((text) => !listed.has(text))
      .slice(0, NOTIFIED_MAX - listed.size);
    for (const text of related) listed.add(text);
    incidents.push({ ...incident, related, changes: await changesWithReboots(database, incident) });
  }
  return { ...message, incidents: await withNodeOwners(database, incidents) };
}

/** Whether an agent kept reporting long after this change, on a node that has now failed. */
function predatesOutage(
  { kind, nodeId, atMs }: TimelineEntry,
  conditions: readonly Condition[],
): boolean {
  const node = conditions.find((one) => one.kind === 'node' && one.nodeId === nodeId);
  return node !== undefined && RUN_KINDS.includes(kind) && atMs < node.sinceMs - OUTAGE_BEFORE_MS;
}

function changesBefore(
  entries: Entries,
  nodeIds: readonly string[],
  openedMs: number,
): Promise<readonly TimelineEntry[]> {
  return entries.within({
    kinds: NOTIFIED_KINDS,
    nodeIds: nodeIds.slice(0, NODES_MAX),
    fromMs: openedMs - BEFORE_MS,
    untilMs: openedMs,
    limit: CANDIDATES_MAX,
  });
}
