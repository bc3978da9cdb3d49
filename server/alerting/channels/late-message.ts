import { byWorst, isWorse, type Severity } from '@/common/alerting/alert';
import type { AlertMessage, MessageChange, MessageIncident } from '@/common/alerting/alert-message';
import { detailed } from '@/common/alerting/engine/detailed';
import { chunked } from '@/common/base/chunked';
import { utcText } from '@/server/platform/utc-text';

/** A message older than this is late. */
const LATE_MS = 300_000;

const CHANGES_MAX = 10;
const SPANS_MAX = 5;

/**
 * Merges undelivered messages into the current status, with the periods of resolved problems.
 * @param messages at least one, oldest first
 * @param incidentsMax per message; absent for channels that get only the worst
 * @returns as few messages as possible, worst first, with the IDs of the latest inputs
 */
export function mergeMessages(
  messages: readonly AlertMessage[],
  incidentsMax = Number.POSITIVE_INFINITY,
): readonly AlertMessage[] {
  const all = joined(messages.flatMap(({ incidents }) => incidents));
  // Merging never increases the number of messages.
  const lengthMax = Math.max(incidentsMax, Math.ceil(all.length / messages.length));
  const parts = chunked(all, Math.min(lengthMax, Math.max(1, all.length)));
  const leftOut = Math.max(...messages.map((one) => one.leftOut));
  const createdMs = Math.min(...messages.map((one) => one.createdMs));
  const notes = [...new Set(messages.flatMap((one) => one.notes))];
  return messages.slice(-parts.length).map((message, at) => {
    const incidents = detailed(parts[at] ?? []);
    const severity = incidents[0]?.severity ?? 'ok';
    const ending = severity === 'ok' ? 'recovery' : 'closed';
    const kind = incidents.some(({ open }) => open > 0) ? 'problem' : ending;
    return { ...message, createdMs, kind, severity, incidents, leftOut, notes };
  });
}

/** Deduplicates incidents, keeping the latest status. */
function joined(notified: readonly MessageIncident[]): readonly MessageIncident[] {
  const incidents = new Map<string, MessageIncident>();
  for (const incident of notified) {
    const before = incidents.get(incident.id);
    incidents.set(incident.id, before === undefined ? incident : merged(before, incident));
  }
  return [...incidents.values()].sort((one, other) => byWorst(one.severity, other.severity));
}

function merged(before: MessageIncident, after: MessageIncident): MessageIncident {
  const changes = new Map<string, MessageChange>();
  for (const change of [...before.changes, ...after.changes]) {
    const key = changeKey(change);
    const earlier = changes.get(key);
    changes.set(key, earlier === undefined ? change : { ...change, from: worstOf(earlier) });
  }
  const all = [...changes.values()].sort((one, other) => (isWorse(one.to, other.to) ? -1 : 1));
  const { isReleased: _, ...last } = after;
  const isReleased = after.ackedBy === '' && (before.isReleased || after.isReleased);
  const isRinging = after.isRinging ?? before.isRinging;
  return {
    ...last,
    ...(isReleased && { isReleased }),
    ...(isRinging !== undefined && { isRinging }),
    openedMs: Math.min(before.openedMs, after.openedMs),
    changes: all.slice(0, CHANGES_MAX),
    leftOut: Math.max(before.leftOut, after.leftOut) + Math.max(0, all.length - CHANGES_MAX),
    related: [...new Set([...before.related, ...after.related])],
  };
}

/** Identifies a subject within its alert. */
export function changeKey({
  kind,
  nodeName,
  check,
  item,
}: Pick<MessageChange, 'kind' | 'nodeName' | 'check' | 'item'>): string {
  return JSON.stringify([kind, nodeName, check, item]);
}

/** Whether later messages report that an alert or subject that this one resolves has failed again. */
export function isRecoveryOutdated(message: AlertMessage, later: readonly AlertMessage[]): boolean {
  const keysOf = ({ incidents }: AlertMessage, isOk: boolean): string[] =>
    incidents.flatMap(({ id, severity, changes }) => [
      ...((severity === 'ok') === isOk ? [id] : []),
      ...changes.filter(({ to }) => (to === 'ok') === isOk).map((one) => id + changeKey(one)),
    ]);
  const recovered = new Set(keysOf(message, true));
  return later.some((one) => keysOf(one, false).some((key) => recovered.has(key)));
}

/** Intermediate states were never delivered. */
function worstOf({ from, to }: MessageChange): Severity | 'ok' {
  return isWorse(to, from) ? to : from;
}

/** A resolved incident. */
export interface EndedIncident {
  /** Describes the original problem. */
  readonly title: string;
  readonly closedMs: number;
  /** It ended without a recovery. */
  readonly isGone: boolean;
}

/** Updates a message with the incidents resolved since it was created. */
export function withResolutions(
  message: AlertMessage,
  ended: ReadonlyMap<string, EndedIncident>,
): AlertMessage {
  if (ended.size === 0) return message;
  const incidents = message.incidents.map((incident): MessageIncident => {
    const end = ended.get(incident.id);
    if (end === undefined) return incident;
    const { closedMs, isGone } = end;
    // The title may quote the failing output.
    const title = `${isGone ? 'Closed' : 'Resolved'}: ${end.title}`;
    const severity = isGone ? 'unknown' : 'ok';
    const changes = incident.changes.map((change): MessageChange => {
      return { ...change, from: worstOf(change), to: severity, ...(isGone && { isGone }) };
    });
    return { ...incident, title, closedMs, severity, open: 0, changes };
  });
  return mergeMessages([{ ...message, incidents }])[0] ?? message;
}

export function isLate({ createdMs }: AlertMessage, nowMs: number): boolean {
  return nowMs - createdMs > LATE_MS;
}

/** Marks a message as late and adds the periods of resolved problems. */
export function markLate(message: AlertMessage, nowMs: number): AlertMessage {
  if (!isLate(message, nowMs)) return message;
  const spans = message.incidents
    .flatMap(({ id, changes, openedMs, closedMs }) => {
      if (closedMs === null) return [];
      const severity = changes.reduce<Severity | 'ok'>(
        (worst, { from }) => (isWorse(from, worst) ? from : worst),
        'ok',
      );
      return [`#${id} was ${severity} ${spanText(openedMs, closedMs)}`];
    })
    .slice(0, SPANS_MAX);
  const late = `delayed: originally due at ${utcText(message.createdMs)}`;
  return { ...message, notes: [late, ...spans, ...message.notes] };
}

/** `2026-01-31 02:10–02:31 UTC`, with both dates if they differ. */
function spanText(startMs: number, endMs: number): string {
  const [start, end] = [utcText(startMs), utcText(endMs)];
  const isOneDay = start.slice(0, 10) === end.slice(0, 10);
  return `${start.replace(' UTC', '')}–${isOneDay ? end.slice(11) : end}`;
}
