import type { AlertMessage } from '@/common/alerting/alert-message';
import type { Incident } from '@/common/alerting/engine/incident';
import type { TimelineEntry, TimelineKind } from '@/common/fleet/timeline';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { isOverridesPath } from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import { findChanged } from '@/server/packs/revision-store';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';

/** The window before and after the start of an incident. */
const AROUND_MS = 30 * 60_000;
const SHOWN_MAX = 10;
const LATER_MAX = 3;
/** A notification lists only changes within this time before the incident. */
const BEFORE_MS = 10 * 60_000;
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
  'desired-state-applied',
  'member-died',
];

type Entries = Pick<TimelineStore, 'within'>;

/** Events on an incident's nodes, or fleet-wide, around its start. */
export async function changesAround(
  entries: Entries,
  nodeIds: readonly string[],
  openedMs: number,
): Promise<readonly TimelineEntry[]> {
  const span = { kinds: SHOWN_KINDS, nodeIds: nodeIds.slice(0, NODES_MAX) };
  // Separate limits keep later changes from displacing the possible causes.
  return [
    ...(await entries.within({
      ...span,
      fromMs: openedMs - AROUND_MS,
      untilMs: openedMs,
      limit: SHOWN_MAX,
    })),
    ...(await entries.within({
      ...span,
      fromMs: openedMs + 1,
      untilMs: openedMs + AROUND_MS,
      limit: LATER_MAX,
    })),
  ];
}

/** Adds the changes made shortly before each new incident to a message, newest first and once. */
export async function withRelated(
  message: AlertMessage,
  { database, entries }: { readonly database: Sql; readonly entries: Entries },
  find: (incidentId: string) => Incident | undefined,
): Promise<AlertMessage> {
  const incidents: AlertMessage['incidents'][number][] = [];
  const listed = new Set<string>();
  for (const [place, incident] of message.incidents.entries()) {
    const subjects = find(incident.id)?.subjects ?? [];
    const nodeIds = new Set(subjects.flatMap(({ condition: { nodeId } }) => nodeId ?? []));
    const isNew = place < INCIDENTS_MAX && incident.changes.some(({ from }) => from === 'ok');
    const found =
      isNew && nodeIds.size > 0
        ? await changesBefore(entries, [...nodeIds], incident.openedMs)
        : [];
    const checks = subjects.flatMap(({ condition: { check } }) => check ?? []);
    const related = [
      ...new Set((await affecting(database, found, checks)).toReversed().map(inWords)),
    ]
      .filter((text) => !listed.has(text))
      .slice(0, NOTIFIED_MAX - listed.size);
    for (const text of related) listed.add(text);
    incidents.push({ ...incident, related });
  }
  return { ...message, incidents };
}

/** Omits revisions that only defined other checks or monitors. */
async function affecting(
  sql: Sql,
  found: readonly TimelineEntry[],
  checks: readonly string[],
): Promise<TimelineEntry[]> {
  const kept: TimelineEntry[] = [];
  for (const entry of found) {
    const [, number, scope = GLOBAL_SCOPE] =
      /\(revision (\d+)(?: of (\S+))?\)$/.exec(entry.text) ??
      /revision (\d+) of the packs for (\S+?):?(?: |$)/.exec(entry.text) ??
      [];
    const isRevision = entry.kind === 'configuration-pushed' && number !== undefined;
    const changed = isRevision ? await findChanged(sql, scope, Number(number)) : undefined;
    if (changed?.some(({ path }) => canAffect(path, checks)) ?? true) kept.push(entry);
  }
  return kept;
}

function canAffect(path: string, checks: readonly string[]): boolean {
  const [pack, folder = '', ...rest] = path.replace(/\.ya?ml$/, '').split('/');
  if (folder === 'parameters' || isOverridesPath(path))
    return checks.some((check) => check.startsWith(`${pack}.`));
  if (/^(?:checks|monitoring|watches|targets|rules|dashboards|devices|pack)$/.test(folder))
    return checks.includes(`${pack}.${rest.join('/')}`);
  // Rules and generators can change anything on a host.
  return true;
}

function inWords({ nodeName, text, actor }: TimelineEntry): string {
  const who = actor === 'agent' || actor === 'server' ? '' : ` (${actor})`;
  return `${nodeName === null ? '' : `${nodeName} `}${text}${who}`;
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
    limit: SHOWN_MAX,
  });
}
