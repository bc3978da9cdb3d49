import { digestOf } from '@/common/base/digest';
import { byWorst, type Condition, isWorse, type Severity } from '../alert';
import type {
  AlertMessage,
  MessageChange,
  MessageIncident,
  MessageKind,
  MessageSource,
} from '../alert-message';
import { isLikeCheck, pageOfCheck } from '../problem-sources';
import type { AlertSettings } from './alert-settings';
import { detailed } from './detailed';
import type { NotificationLog } from './notification-log';
import { endedTitle, type OpenIncident } from './open-incident';
import type { Change, PendingNotification } from './pending-notification';
import { type Named, titleOf } from './title';

/** More than a recipient would read. Texts are truncated to fit anyway. */
const CHANGES_MAX = 60;

/** Most urgent first. */
const KINDS: readonly MessageKind[] = [
  'problem',
  'escalation',
  'update',
  'closed',
  'recovery',
  'reminder',
];

export interface NotificationDraft {
  readonly channelId: string;
  readonly nowMs: number;
  readonly settings: Pick<AlertSettings, 'source' | 'fleet'>;
  readonly nodesDown: number;
  readonly notes: readonly string[];
  /** The names of the nodes and monitors that these failed subjects cut off. */
  readonly behind: (keys: readonly string[]) => readonly string[];
}

/** Builds a channel's message after its notification logs are updated. */
export function writeMessage(
  pending: readonly PendingNotification[],
  draft: NotificationDraft,
): AlertMessage {
  const each = Math.max(1, Math.floor(CHANGES_MAX / pending.length));
  // The first incident gives the subject, so a new problem precedes an update of the same severity.
  const incidents = pending
    .map((one) => ({ rank: KINDS.indexOf(one.kind), incident: writeIncident(one, draft, each) }))
    .sort(
      (one, other) =>
        byWorst(one.incident.severity, other.incident.severity) ||
        one.rank - other.rank ||
        other.incident.open - one.incident.open,
    )
    .map(({ incident }) => incident);
  const { source, fleet } = draft.settings;
  return {
    id: idOf(pending, draft.channelId),
    kind: kindOf(pending),
    severity: incidents[0]?.severity ?? 'ok',
    createdMs: draft.nowMs,
    source,
    incidents: detailed(incidents),
    leftOut: 0,
    fleet: { nodes: Math.max(fleet.nodes, draft.nodesDown), nodesDown: draft.nodesDown },
    notes: draft.notes,
  };
}

/** A batch takes the kind of its most urgent notification. */
function kindOf(pending: readonly PendingNotification[]): MessageKind {
  return KINDS.find((kind) => pending.some((one) => one.kind === kind)) ?? 'update';
}

/** A problem this much older than its incident may have been notified in an earlier one. */
const OLD_MS = 600_000;

/**
 * Derived from the content, so that a resend after a crash has the same unique ID and receivers can
 * drop it.
 */
function idOf(pending: readonly PendingNotification[], channelId: string): string {
  const facts = pending.map(({ incident, changes }) => {
    const { id, cause, openedMs, ledgers } = incident;
    const conditions = changes.map(({ subject }) => subject.condition);
    const subjects = conditions.map(({ key, severity, isFlapping, sinceMs }) =>
      [key, severity, isFlapping, sinceMs].join(' '),
    );
    // The number alone is not stable: an incident recreated after a crash may get a different one.
    const isFresh = conditions.some(({ sinceMs }) => sinceMs > openedMs - OLD_MS);
    const number = isFresh ? [] : [id];
    const { messages, previousMs } = ledgers.get(channelId) ?? {};
    // If two notifiers have each sent a problem, a receiver needs the end of both messages.
    const previous = previousMs ? [previousMs] : [];
    return [cause, messages, ...previous, ...number, ...subjects.sort()].join('\n');
  });
  return digestOf([channelId, ...facts.sort()].join('\n\n'));
}

function writeIncident(
  pending: PendingNotification,
  draft: NotificationDraft,
  changesMax: number,
): MessageIncident {
  const { incident, kind } = pending;
  const ledger = incident.notificationLogOf(draft.channelId);
  const open = openOf(incident, ledger);
  const ringsAgain = pending.isReleased && pending.ringing?.isOn && pending.changes.length === 0;
  const changes =
    kind === 'reminder' || ringsAgain ? open.map(unchanged) : pending.changes.map(changeOf);
  const { url } = draft.settings.source;
  const ended = pending.changes.map(({ subject }) => subject.changedMs);
  const behind = draft.behind(open.map(({ condition }) => condition.key));
  return {
    id: incident.id,
    title: titleFor(pending, open, draft),
    severity: open.reduce<Severity | 'ok'>(
      (worst, { severity }) => (isWorse(severity, worst) ? severity : worst),
      kind === 'closed' ? 'unknown' : 'ok',
    ),
    openedMs: incident.openedMs,
    closedMs: open.length > 0 ? null : ended.reduce((last, atMs) => Math.max(last, atMs), 0),
    url: url === null ? null : `${url}/alerts/${encodeURIComponent(incident.id)}`,
    changes: changes
      .sort((one, other) => byWorst(one.to, other.to) || one.name.localeCompare(other.name))
      .slice(0, changesMax)
      .map((one) => writeChange(one, url)),
    leftOut: Math.max(0, changes.length - changesMax),
    open: open.length,
    subjects: ledger.subjects.size,
    ackedBy: incident.ack?.by ?? '',
    ...(pending.isReleased && { isReleased: true }),
    ...(pending.ringing?.isOn !== undefined && { isRinging: pending.ringing.isOn }),
    ...(behind.length > 0 && {
      unreachable: { names: behind.slice(0, CHANGES_MAX), count: behind.length },
    }),
    related: [],
  };
}

function titleFor(
  { kind, changes, incident, isReleased, ringing }: PendingNotification,
  open: readonly Named[],
  draft: NotificationDraft,
): string {
  const { fleet } = draft.settings;
  const zone = incident.subjects.values().next().value?.condition.zone ?? '';
  const relays = Object.hasOwn(fleet.relays, zone) ? fleet.relays[zone] : [];
  const ended = changes.map(({ subject }) => subject);
  if (open.length > 0 && changes.length > 0) {
    if (ended.some(({ condition }) => condition.severity !== 'ok'))
      return titleOf(open, 'now', relays);
    // What remains comes first, so that a truncated subject does not read as a full recovery.
    const over = endedTitle(incident.id, ended, relays).replace(/^Resolved\b/, 'resolved');
    return `${titleOf(open, 'still', relays)}; ${over}`;
  }
  if (open.length > 0) {
    const who = isReleased ? 'no longer acknowledged' : `acknowledged by ${incident.ack?.by}`;
    const still = titleOf(open, 'still', relays);
    return kind === 'reminder' ? still : `${still}; ${ringing?.reason ?? who}`;
  }
  return endedTitle(incident.id, ended, relays);
}

/** Open subjects as last notified. During a silence, their current state may differ. */
function openOf({ subjects }: OpenIncident, ledger: NotificationLog): readonly Named[] {
  const open: Named[] = [];
  for (const [key, { severity, isFlapping }] of ledger.subjects) {
    const condition = subjects.get(key)?.condition;
    if (condition !== undefined && severity !== 'ok')
      open.push({ condition, severity, isFlapping });
  }
  return open;
}

interface Notified {
  readonly condition: Condition;
  readonly name: string;
  readonly from: Severity | 'ok';
  readonly to: Severity | 'ok';
  readonly isGone?: boolean;
}

function changeOf({ subject: { condition, isGone }, from }: Change): Notified {
  const name = condition.nodeName;
  return {
    condition,
    name,
    from: from?.severity ?? 'ok',
    to: isGone ? 'unknown' : condition.severity,
    isGone,
  };
}

function unchanged({ condition, severity }: Named): Notified {
  return { condition, name: condition.nodeName, from: severity, to: severity };
}

function pageOf(condition: Condition): string | null {
  const { kind, nodeId, check, monitor } = condition;
  if (monitor !== undefined) return `/monitors/${monitor.name}`;
  if (kind === 'external' && isLikeCheck(condition)) return pageOfCheck(check ?? '') ?? null;
  return nodeId && `/nodes/${encodeURIComponent(nodeId)}${kind === 'check' ? '/checks' : ''}`;
}

function writeChange(
  { condition, from, to, isGone }: Notified,
  url: MessageSource['url'],
): MessageChange {
  const { kind, nodeId, nodeName, zone, groups, check, sinceMs, text, isFlapping } = condition;
  const { item, monitor, isAgentStopped } = condition;
  const page = pageOf(condition);
  const own = condition.link?.startsWith(`${url}/`) ? condition.link : null;
  const link = url === null || page === null ? own : `${url}${page}`;
  const place = { kind, nodeId, nodeName, zone, groups, check };
  const optional = {
    ...(item !== undefined && { item }),
    ...(monitor && { monitor }),
    ...(isGone && { isGone }),
    ...(isAgentStopped && { isAgentStopped }),
  };
  return { ...place, ...optional, from, to, sinceMs, text, isFlapping, url: link };
}
