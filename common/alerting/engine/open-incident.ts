import { grouped } from '@/common/base/grouped';
import { type Condition, isOtherVariant, isWorse, type Severity, subjectName } from '../alert';
import { isLikeCheck } from '../problem-sources';
import type { Acknowledgement } from '../silence';
import type { Incident, IncidentSubject } from './incident';
import { hasMoved } from './merge-saved';
import { NotificationLog } from './notification-log';
import type { NotifiedIncident } from './notified';
import { catchUpMsOf, declaresRelations, isSameFault } from './symptoms';
import { type Named, titleOf } from './title';

/** A subject that is firing, or has fired in an incident that is not final. */
export interface Subject {
  condition: Condition;
  changedMs: number;
  worst: Severity;
  isGone: boolean;
  /** The latest status, which flapping hides from the condition. It is not saved. */
  observed?: { readonly severity: Severity | 'ok'; sinceMs: number };
  /** Null until it is known to be an independent problem. */
  incident: OpenIncident | null;
}

const NO_SUBJECTS: readonly Subject[] = [];

/** An incident that may still cause notifications, with each channel's log. */
export class OpenIncident {
  readonly id: string;
  readonly cause: string;
  openedMs: number;
  joinedMs: number;
  closedMs: number | null = null;
  waitingMs: number | null = null;
  ack: Acknowledgement | null = null;
  readonly subjects = new Map<string, Subject>();
  /** The keys that were ever added, by node. */
  readonly #keys = new Map<string | null, Set<string>>();
  /** Those whose checks declare a relation to others. */
  readonly #relatedKeys = new Map<string | null, Set<string>>();
  readonly ledgers = new Map<string, NotificationLog>();
  /** Since when each channel has had a pending notification. */
  readonly pendingMs = new Map<string, number>();
  /** Subjects changed since the last step, for the timeline. */
  readonly changed = new Set<Subject>();
  /** Why subjects left since the last step, for the timeline. */
  readonly departures: string[] = [];
  /** Acknowledgements since the last step, for the timeline. Null marks a removal. */
  readonly acks: (Acknowledgement | null)[] = [];
  /** Deadline for the next evaluation. */
  dueMs = 0;
  /** Whether there are unsaved changes. */
  isChanged = false;
  /** Last evaluated by a previous engine. */
  isRestored = false;
  /** Whether the opening event has been recorded. */
  isKnown = false;
  /** Whether it fired again after closing, and that has not been recorded yet. */
  isReopened = false;

  constructor(id: string, cause: string, nowMs: number) {
    this.id = id;
    this.cause = cause;
    this.openedMs = nowMs;
    this.joinedMs = nowMs;
  }

  static from(saved: Incident): OpenIncident {
    const incident = new OpenIncident(saved.id, saved.cause, saved.openedMs);
    incident.joinedMs = saved.joinedMs;
    incident.closedMs = saved.closedMs;
    incident.waitingMs = saved.waitingMs;
    incident.ack = saved.ack;
    incident.isKnown = true;
    incident.isRestored = true;
    for (const subject of saved.subjects) incident.#add({ ...subject, incident });
    return incident;
  }

  restore(notified: NotifiedIncident): void {
    this.ledgers.set(notified.channelId, new NotificationLog(notified.channelId, notified));
  }

  /** Records a subject's state change. */
  change(subject: Subject): void {
    this.#add(subject);
    this.changed.add(subject);
    this.isChanged = true;
    this.dueMs = 0;
  }

  #add(subject: Subject): void {
    const { key } = subject.condition;
    this.subjects.set(key, subject);
    if (!isLikeCheck(subject.condition)) return;
    for (const nodeId of nodesOf(subject.condition)) {
      this.#keys.set(nodeId, (this.#keys.get(nodeId) ?? new Set()).add(key));
      if (declaresRelations(subject.condition))
        this.#relatedKeys.set(nodeId, (this.#relatedKeys.get(nodeId) ?? new Set()).add(key));
    }
  }

  /** The subjects, failing or ended, that are other symptoms of the same fault. */
  symptomsLike(condition: Condition): readonly Subject[] {
    if (!isLikeCheck(condition)) return NO_SUBJECTS;
    if (condition.clientIds === undefined && !this.#keys.has(condition.nodeId)) return NO_SUBJECTS;
    const keys = declaresRelations(condition) ? this.#keys : this.#relatedKeys;
    return [...new Set(nodesOf(condition).flatMap((nodeId) => [...(keys.get(nodeId) ?? [])]))]
      .flatMap((key) => this.subjects.get(key) ?? [])
      .filter((other) => isSameFault(other.condition, condition));
  }

  get isFailing(): boolean {
    for (const { condition } of this.subjects.values())
      if (condition.severity !== 'ok') return true;
    return false;
  }

  /** Removes a subject that no channel was notified of. */
  remove(subject: Subject, reason: string): void {
    this.subjects.delete(subject.condition.key);
    this.changed.delete(subject);
    this.departures.push(reason);
    this.isChanged = true;
    this.dueMs = 0;
  }

  /** Handles a change of text, node name, groups, roles or items without a state change. */
  rename(condition: Condition, before: Condition): void {
    if (condition.nodeName !== before.nodeName) this.isChanged = true;
    if (condition.severity !== 'ok' && condition.text !== before.text) this.isChanged = true;
    if (condition.continuedItems?.length !== before.continuedItems?.length) this.isChanged = true;
    if (!isPlacedAlike(condition, before)) this.dueMs = 0;
    // Another reason may no longer be covered by the fault that was notified.
    if (condition.reasonCode !== before.reasonCode) this.dueMs = 0;
  }

  /** Clears a non-sticky acknowledgement when a subject worsens or is added. */
  worsen(): void {
    if (this.ack?.isSticky === false) this.setAcknowledgement(null);
  }

  /** A subject that fails again after a recovery ends even a sticky acknowledgement. */
  reviewAcknowledgement(condition: Condition, before: Condition): void {
    if (this.ack === null || condition.severity === 'ok' || condition.isUnreachable) return;
    const isNew = (condition.isMissing && !before.isMissing) || isOtherVariant(condition, before);
    if (before.severity === 'ok') this.setAcknowledgement(null);
    else if (isNew || isWorse(condition.severity, before.severity)) this.worsen();
  }

  setAcknowledgement(ack: Acknowledgement | null): void {
    this.acks.push(ack);
    this.ack = ack;
    this.isChanged = true;
    this.dueMs = 0;
  }

  /** Expires the acknowledgement, and closes or reopens the incident. */
  refresh(nowMs: number): void {
    if (this.ack !== null && this.#hasOutlived(this.ack, nowMs)) this.setAcknowledgement(null);
    const isOpen = this.isFailing;
    if (isOpen === (this.closedMs === null)) return;
    this.closedMs = isOpen ? null : nowMs;
    this.isReopened = isOpen;
    this.isChanged = true;
    // An acknowledgement lasts only until recovery.
    if (isOpen && this.ack !== null) this.setAcknowledgement(null);
  }

  /** A symptom that was never notified and outlasts its fault is a problem that nobody has seen. */
  #hasOutlived({ untilMs, atMs }: Acknowledgement, nowMs: number): boolean {
    if (untilMs !== null && untilMs <= nowMs) return true;
    const outlasts = (other: Subject, endedMs: number): boolean =>
      other.condition.severity !== 'ok' &&
      endedMs + catchUpMsOf(other.condition) <= nowMs &&
      !isNotified(other);
    return [...this.subjects.values()]
      .filter(({ condition, changedMs }) => condition.severity === 'ok' && changedMs > atMs)
      .some(({ condition, changedMs }) =>
        this.symptomsLike(condition).some((other) => outlasts(other, changedMs)),
      );
  }

  /** Makes a message due on each channel whose knowledge of the subject is unconfirmed. */
  assumeOutdated({ condition, worst }: Subject): void {
    for (const log of this.ledgers.values()) log.assumeOutdated(condition, worst);
  }

  notificationLogOf(channelId: string): NotificationLog {
    const known = this.ledgers.get(channelId);
    if (known !== undefined) return known;
    const made = new NotificationLog(channelId);
    this.ledgers.set(channelId, made);
    return made;
  }

  /** Adjusts timestamps after a backward clock step. */
  shift(byMs: number): void {
    this.openedMs -= byMs;
    this.joinedMs -= byMs;
    this.dueMs = 0;
    this.isChanged = true;
    if (this.closedMs !== null) this.closedMs -= byMs;
    if (this.waitingMs !== null) this.waitingMs -= byMs;
    for (const subject of this.subjects.values()) {
      subject.changedMs -= byMs;
      if (subject.observed !== undefined) subject.observed.sinceMs -= byMs;
    }
    for (const ledger of this.ledgers.values()) ledger.shift(byMs);
    for (const [channelId, sinceMs] of this.pendingMs)
      this.pendingMs.set(channelId, sinceMs - byMs);
  }

  toIncident(isSettled: boolean, relays: readonly string[]): Incident {
    const subjects = [...this.subjects.values()];
    const open = subjects.filter(({ condition }) => condition.severity !== 'ok');
    return {
      id: this.id,
      cause: this.cause,
      title: incidentTitle(subjects, relays),
      severity: worstOf(open),
      openedMs: this.openedMs,
      closedMs: this.closedMs,
      isSettled,
      ack: this.ack,
      joinedMs: this.joinedMs,
      waitingMs: this.waitingMs,
      subjects: subjects.map(toIncidentSubject),
    };
  }
}

/** The nodes on which its fault can have symptoms. */
function nodesOf({ nodeId, clientIds = [] }: Condition): readonly (string | null)[] {
  return [nodeId, ...clientIds];
}

/** Whether a channel knows it as failing. */
export function isNotified({ condition, incident }: Subject): boolean {
  return [...(incident?.ledgers.values() ?? [])].some((log) => log.openOf(condition.key));
}

/** Unreachable children are counted, not named. */
function incidentTitle(subjects: readonly Subject[], relays: readonly string[]): string {
  const isOpen = ({ condition }: Subject): boolean => condition.severity !== 'ok';
  const own = subjects.filter(({ condition }) => !condition.isUnreachable);
  const title = own.some(isOpen)
    ? titleOf(own.filter(isOpen).map(currentView), 'now', relays)
    : titleOf(own.map(worstView), 'was', relays);
  const unreachable = subjects.filter((one) => one.condition.isUnreachable && isOpen(one)).length;
  return unreachable === 0 ? title : `${title}; ${unreachable} unreachable`;
}

function toIncidentSubject({ condition, changedMs, worst, isGone }: Subject): IncidentSubject {
  return { condition, changedMs, worst, isGone };
}

function worstOf(subjects: readonly Subject[]): Severity | 'ok' {
  return subjects.reduce<Severity | 'ok'>(
    (worst, { condition }) => (isWorse(condition.severity, worst) ? condition.severity : worst),
    'ok',
  );
}

/** View of a firing subject. */
export function currentView({ condition, worst }: Subject): Named {
  const severity = condition.severity === 'ok' ? worst : condition.severity;
  return { condition, severity, isFlapping: condition.isFlapping };
}

/** Names recovered subjects apart from those that are no longer monitored, or in another incident. */
export function endedTitle(
  incidentId: string,
  ended: readonly Subject[],
  relays?: readonly string[],
): string {
  const moved = ended.filter((subject) => hasMoved(subject, incidentId));
  const others = ended.filter((subject) => !hasMoved(subject, incidentId));
  const titles = (['over', 'gone'] as const).flatMap((tense) => {
    const own = others.filter(({ isGone }) => isGone === (tense === 'gone'));
    return own.length === 0 ? [] : titleOf(own.map(worstView), tense, relays);
  });
  const merges = [...grouped(moved, ({ condition }) => condition.text)].map(
    ([merge, own]) => `duplicate alert for ${namesOfMoved(own)}, ${merge}`,
  );
  return [...titles, ...merges].join('; ');
}

/** Their text names the other incident, so no title can quote it. */
function namesOfMoved(moved: readonly Subject[]): string {
  const [first] = moved.map(({ condition }) =>
    [subjectName(condition), condition.nodeName].filter(Boolean).join(' on '),
  );
  return moved.length === 1 ? `${first}` : `${first} and ${moved.length - 1} more`;
}

function worstView({ condition, worst }: Subject): Named {
  return { condition, severity: worst, isFlapping: false };
}

/** Whether the groups and roles that routes and silences match are unchanged. */
function isPlacedAlike(one: Condition, other: Condition): boolean {
  return isSameList(one.groups, other.groups) && isSameList(one.roles ?? [], other.roles ?? []);
}

function isSameList(one: readonly string[], other: readonly string[]): boolean {
  return (
    one === other || (one.length === other.length && one.every((item, at) => item === other[at]))
  );
}
