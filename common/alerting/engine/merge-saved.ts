import { HOUR_MS } from '@/common/base/duration';
import type { SavedAlerts } from './alert-effects';
import type { Incident, IncidentSubject } from './incident';
import type { NotifiedChannel, NotifiedIncident, NotifiedSubject } from './notified';

/**
 * Merges the states of two notifiers, such as a server and an agent or two partitions. The later
 * update wins, except that a recovery keeps the time of its first observation. Merging is
 * commutative and idempotent. Of duplicate incidents the older continues, and the other is closed
 * with a notification.
 */
export function mergeSaved(one: SavedAlerts, other: SavedAlerts): SavedAlerts {
  const notified = joinBy([...one.told, ...other.told], notificationKey, mergeNotified);
  const incidents = joinBy([...one.incidents, ...other.incidents], ({ id }) => id, joinIncidents);
  const single = closeDuplicates([...incidents.values()].sort(byAge));
  const names = new Map(single.map((incident) => [incident.id, endedSubjects(incident)]));
  const entries = [...notified.values()].map((each) => renamed(each, names.get(each.incidentId)));
  return {
    lastNumber: Math.max(one.lastNumber, other.lastNumber),
    incidents: unsettledIfOwed(single, entries),
    told: entries,
    channels: [
      ...joinBy([...one.channels, ...other.channels], ({ channelId }) => channelId, joinSent),
    ].map(([, channel]) => channel),
    endedSilenceIds: [...new Set([...one.endedSilenceIds, ...other.endedSilenceIds])].sort(),
  };
}

/** An incident is not final while a channel awaits its end, whatever a notifier that did not know of that message concluded. */
export function unsettledIfOwed(
  incidents: readonly Incident[],
  notified: readonly NotifiedIncident[],
): Incident[] {
  const owed = new Set(notified.filter(awaitsEnd).map(({ incidentId }) => incidentId));
  return incidents.map((incident) =>
    incident.isSettled && owed.has(incident.id) ? { ...incident, isSettled: false } : incident,
  );
}

function awaitsEnd({ subjects }: NotifiedIncident): boolean {
  return Object.values(subjects).some((one) => one.severity !== 'ok' || one.isUnconfirmed);
}

function joinBy<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
  join: (before: Item, after: Item) => Item,
): Map<string, Item> {
  const joined = new Map<string, Item>();
  for (const item of items) {
    const key = keyOf(item);
    const before = joined.get(key);
    joined.set(key, before === undefined ? item : join(before, item));
  }
  return joined;
}

function notificationKey({ channelId, incidentId }: NotifiedIncident): string {
  return `${incidentId} ${channelId}`;
}

function mergeNotified(one: NotifiedIncident, other: NotifiedIncident): NotifiedIncident {
  const difference = one.lastMs - other.lastMs || unconfirmedOf(one) - unconfirmedOf(other);
  const [older, newer] = inOrder(one, other, difference);
  const subjects = { ...older.subjects, ...newer.subjects };
  for (const [key, subject] of Object.entries(older.subjects))
    if (isNotifiedLater(subject, subjects[key])) subjects[key] = subject;
  return { ...newer, messages: Math.max(one.messages, other.messages), subjects };
}

/** The sender of a later message about other subjects may not have known of this one. */
function isNotifiedLater(one: NotifiedSubject, other: NotifiedSubject | undefined): boolean {
  if (one.notifiedMs === undefined || other?.notifiedMs === undefined) return false;
  if (one.notifiedMs !== other.notifiedMs) return one.notifiedMs > other.notifiedMs;
  return one.isUnconfirmed === true && other.isUnconfirmed !== true;
}

/** A message in flight follows the last confirmed one. */
function unconfirmedOf({ subjects }: NotifiedIncident): number {
  return Object.values(subjects).filter(({ isUnconfirmed }) => isUnconfirmed).length;
}

function joinIncidents(one: Incident, other: Incident): Incident {
  const [older, newer] = inOrder(one, other, changedMs(one) - changedMs(other));
  const keyOf = ({ condition }: IncidentSubject) => condition.key;
  const all = joinBy([...one.subjects, ...other.subjects], keyOf, joinSubjects);
  const subjects = [...all.values()].filter(({ condition, changedMs: atMs }) => {
    const ended = all.get(endedKey(condition.key, one.id));
    // An outdated copy from before the subject moved to another incident.
    return ended === undefined || ended.changedMs < atMs;
  });
  const isHealthy = subjects.every(({ condition }) => condition.severity === 'ok');
  const closedMs = Math.max(one.closedMs ?? 0, other.closedMs ?? 0);
  // A copy that only observed the same recoveries later does not extend the incident.
  const hadEnded = subjects.every((subject) => subject.changedMs <= (older.closedMs ?? -1));
  const end = isHealthy && hadEnded ? older : { title: newer.title, closedMs };
  return {
    ...newer,
    title: end.title,
    subjects,
    openedMs: Math.min(one.openedMs, other.openedMs),
    closedMs: isHealthy && closedMs > 0 ? end.closedMs : null,
    isSettled: isHealthy && (older.isSettled || newer.isSettled),
  };
}

function joinSubjects(one: IncidentSubject, other: IncidentSubject): IncidentSubject {
  const [older, newer] = inOrder(one, other, one.changedMs - other.changedMs);
  const isRecovered = [one, other].every(
    (each) => each.condition.severity === 'ok' && !each.isGone,
  );
  const isSameRecovery = isRecovered && newer.condition.sinceMs < older.changedMs;
  return isSameRecovery ? older : newer;
}

function joinSent(one: NotifiedChannel, other: NotifiedChannel): NotifiedChannel {
  const all = [...new Set([...one.sentMs, ...other.sentMs])].sort((a, b) => a - b);
  const lastMs = all.at(-1) ?? 0;
  return { ...one, sentMs: all.filter((sentMs) => sentMs > lastMs - HOUR_MS) };
}

/** Breaks ties by text, so the result is independent of merge order. */
function inOrder<Item>(one: Item, other: Item, difference: number): readonly [Item, Item] {
  const isFirstOlder = difference < 0 || (difference === 0 && textOf(one) < textOf(other));
  return isFirstOlder ? [one, other] : [other, one];
}

function textOf(item: unknown): string {
  return JSON.stringify(item);
}

function changedMs({ subjects, joinedMs, closedMs, ack }: Incident): number {
  const times = subjects.map((subject) => subject.changedMs);
  return Math.max(joinedMs, closedMs ?? 0, ack?.atMs ?? 0, ...times);
}

function byAge(one: Incident, other: Incident): number {
  return one.openedMs - other.openedMs || Number(one.id) - Number(other.id);
}

/** The key left behind by a subject that moved to an older incident. */
export function endedKey(key: string, incidentId: string): string {
  return `${key} in ${incidentId}`;
}

/** Whether a subject only records that it has moved from this incident to another. */
export function hasMoved(
  { condition, isGone }: Pick<IncidentSubject, 'condition' | 'isGone'>,
  incidentId: string,
): boolean {
  return isGone && condition.key.endsWith(endedKey('', incidentId));
}

/** Maps the original keys of moved subjects to their ended keys. */
function endedSubjects({ id, subjects }: Incident): ReadonlyMap<string, string> {
  const keys = new Set(subjects.map(({ condition }) => condition.key));
  const suffix = endedKey('', id);
  const ended = [...keys].filter((key) => key.endsWith(suffix));
  const pairs = ended.map((key) => [key.slice(0, -suffix.length), key] as const);
  return new Map(pairs.filter(([before]) => !keys.has(before)));
}

/** The incident that a subject belongs to, with the subject's state in it. */
interface Home {
  readonly incident: Incident;
  readonly subject: IncidentSubject;
}

/** @param incidents oldest first */
function closeDuplicates(incidents: readonly Incident[]): Incident[] {
  const homes = new Map<string, Home>();
  return incidents.map((incident) => {
    if (incident.isSettled) return incident;
    const duplicates = new Set<string>();
    for (const subject of incident.subjects) {
      const { key } = subject.condition;
      const home = homes.get(key);
      if (home === undefined || wasOverBefore(home, { incident, subject }))
        homes.set(key, { incident, subject });
      else duplicates.add(key);
    }
    return duplicates.size === 0 ? incident : withoutDuplicates(incident, duplicates, homes);
  });
}

/**
 * Consecutive failures are not duplicates, even while the first one's recovery is pending or its
 * incident continues for other subjects.
 */
function wasOverBefore({ incident, subject }: Home, next: Home): boolean {
  const { openedMs } = next.incident;
  if (incident.closedMs !== null && incident.closedMs <= openedMs) return true;
  const startMs = next.subject.condition.severity === 'ok' ? openedMs : next.subject.changedMs;
  return subject.condition.severity === 'ok' && subject.changedMs <= startMs;
}

function withoutDuplicates(
  incident: Incident,
  duplicates: ReadonlySet<string>,
  homes: ReadonlyMap<string, Home>,
): Incident {
  const known = new Set(incident.subjects.map(({ condition }) => condition.key));
  const subjects = incident.subjects.flatMap((subject): IncidentSubject[] => {
    const { condition } = subject;
    if (!duplicates.has(condition.key)) return [subject];
    const key = endedKey(condition.key, incident.id);
    // The subject already moved once and then fired again in this incident.
    if (known.has(key)) return [];
    const text = `merged into #${homes.get(condition.key)?.incident.id}`;
    const ended = { ...condition, key, severity: 'ok', isFlapping: false, text } as const;
    return [{ ...subject, condition: ended, isGone: true }];
  });
  const isHealthy = subjects.every(({ condition }) => condition.severity === 'ok');
  const lastMs = Math.max(...subjects.map((subject) => subject.changedMs));
  return { ...incident, subjects, closedMs: isHealthy ? (incident.closedMs ?? lastMs) : null };
}

function renamed(
  notified: NotifiedIncident,
  names: ReadonlyMap<string, string> = new Map(),
): NotifiedIncident {
  if (names.size === 0) return notified;
  const subjects = { ...notified.subjects };
  for (const [key, name] of names) {
    const subject = subjects[key];
    delete subjects[key];
    if (subject === undefined) continue;
    // A sender that did not know of the move may have notified of it again.
    if (!(name in subjects) || isNotifiedLater(subject, subjects[name])) subjects[name] = subject;
  }
  return { ...notified, subjects };
}
