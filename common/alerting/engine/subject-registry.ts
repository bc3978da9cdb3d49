import { type Condition, isOtherVariant, isWorse } from '../alert';
import { REOPEN_MS } from './incident-registry';
import { isNotified, type OpenIncident, type Subject } from './open-incident';

/** Subjects that are firing or belong to an incident that is not final. Others are not stored. */
export class SubjectRegistry {
  readonly #subjects = new Map<string, Subject>();
  /** Firing subjects without an incident. */
  readonly #loose = new Set<Subject>();
  /** Whether any was added since the last scan. */
  hasNew = false;
  readonly #orders = new Map<string, number>();

  /** A subject in both a resolving incident and a later one belongs to the later one. */
  restore(incident: OpenIncident): void {
    for (const [key, subject] of incident.subjects) {
      const known = this.#subjects.get(key);
      if (known !== undefined && known.changedMs > subject.changedMs) continue;
      this.#subjects.set(key, subject);
      const { order } = subject.condition;
      if (order !== undefined) this.#orders.set(key, order);
    }
  }

  all(): Iterable<Subject> {
    return this.#subjects.values();
  }

  find(key: string): Subject | undefined {
    return this.#subjects.get(key);
  }

  /**
   * @param isChild whether it has parents
   * @returns the subject if its status changed
   */
  note(condition: Condition, nowMs: number, isChild = false): Subject | undefined {
    if (this.#isOvertaken(condition)) return undefined;
    const subject = this.#subjects.get(condition.key);
    if (subject === undefined) return this.#add(condition, nowMs);
    const before = subject.condition;
    if (condition.severity !== 'ok' && startsAnew(subject, isChild, nowMs))
      return this.#add(condition, nowMs);
    noteObserved(subject, condition, nowMs);
    subject.condition = steadied(withLastProblem(withPlacement(condition, before), before), before);
    const { severity } = subject.condition;
    if (isSameState(subject.condition, before)) {
      subject.incident?.rename(subject.condition, before);
      return undefined;
    }
    subject.changedMs = nowMs;
    subject.isGone = false;
    if (isWorse(severity, subject.worst) && severity !== 'ok') subject.worst = severity;
    if (severity === 'ok' && subject.incident === null) this.remove(subject);
    return subject;
  }

  /** @returns those that may join an incident now, nodes first */
  takeUnassigned(isHidden: (condition: Condition) => boolean): readonly Subject[] {
    this.hasNew = false;
    const taken = [...this.#loose].filter(({ condition }) => !isHidden(condition));
    for (const subject of taken) this.#loose.delete(subject);
    return taken.sort((one, other) => (sortKey(one) < sortKey(other) ? -1 : 1));
  }

  /** @param incident null to let it join one like a new problem */
  assign(subject: Subject, incident: OpenIncident | null): void {
    subject.incident = incident;
    if (incident === null) this.#loose.add(subject);
    else this.#loose.delete(subject);
    this.hasNew ||= incident === null;
  }

  /** Adjusts timestamps after a backward clock step. Incidents adjust their own subjects. */
  shift(byMs: number): void {
    for (const subject of this.#loose) subject.changedMs -= byMs;
  }

  /** Releases the subjects of a final incident. */
  release(incident: OpenIncident): void {
    for (const subject of incident.subjects.values()) {
      if (subject.incident === incident) this.remove(subject);
    }
  }

  #add(condition: Condition, nowMs: number): Subject | undefined {
    const { severity } = condition;
    if (severity === 'ok') return undefined;
    const { isUnreachable: _, ...own } = condition;
    const subject = {
      condition: own,
      changedMs: nowMs,
      observed: { severity, sinceMs: nowMs },
      worst: severity,
      isGone: false,
      incident: null,
    };
    this.#subjects.set(condition.key, subject);
    this.#loose.add(subject);
    this.hasNew = true;
    return subject;
  }

  remove(subject: Subject): void {
    const { key } = subject.condition;
    if (this.#subjects.get(key) === subject) this.#subjects.delete(key);
    this.#loose.delete(subject);
  }

  #isOvertaken({ key, order }: Condition): boolean {
    if (order === undefined) return false;
    if (order <= (this.#orders.get(key) ?? Number.NEGATIVE_INFINITY)) return true;
    this.#orders.set(key, order);
    return false;
  }
}

function noteObserved(subject: Subject, { severity, sinceMs }: Condition, nowMs: number): void {
  const { observed, incident } = subject;
  if (observed?.severity === severity) return;
  // A restart must not make the status look new.
  subject.observed = { severity, sinceMs: observed ? nowMs : Math.min(nowMs, sinceMs) };
  if (incident !== null) incident.dueMs = 0;
}

/**
 * The next failure of a recovered child does not reopen its incident, because it may belong to a
 * parent's. In the old one, an acknowledgement of the parent's outage would hide it afterwards.
 */
function startsAnew(subject: Subject, isChild: boolean, nowMs: number): boolean {
  const { severity, isUnreachable, isFlapping } = subject.condition;
  if (severity !== 'ok') return false;
  if (isUnreachable) return true;
  return !isFlapping && !isNotified(subject) && (isChild || hasLeftOthers(subject, nowMs));
}

/** Whether the incident is about other nodes by now, so that a new failure does not belong there. */
function hasLeftOthers({ condition, changedMs, incident }: Subject, nowMs: number): boolean {
  const wasNotified = [...(incident?.ledgers.values() ?? [])].some((log) =>
    log.subjects.has(condition.key),
  );
  if (wasNotified && nowMs - changedMs < REOPEN_MS) return false;
  for (const other of incident?.subjects.values() ?? []) {
    if (other.condition.nodeId !== condition.nodeId && !other.condition.isUnreachable) return true;
  }
  return false;
}

function isSameState(one: Condition, other: Condition): boolean {
  const flags = [
    'isFlapping',
    'isMissing',
    'isAgentStopped',
    'neverWorked',
    'hasResponded',
  ] as const;
  if (one.severity !== other.severity) return false;
  if (one.severity === 'ok') return one.isFlapping === other.isFlapping;
  if (isOtherVariant(one, other)) return false;
  return flags.every((flag) => Boolean(one[flag]) === Boolean(other[flag]));
}

/** Only the engine decides whether a subject is in its parent's incident. */
function withPlacement(condition: Condition, { isUnreachable }: Condition): Condition {
  if (condition.isUnreachable === isUnreachable) return condition;
  const { isUnreachable: _, ...own } = condition;
  return isUnreachable ? { ...own, isUnreachable } : own;
}

/** A check's last failing output remains as its title, by which the history lists it. */
function withLastProblem(condition: Condition, before: Condition): Condition {
  if (condition.kind !== 'check') return condition;
  const hasFailed = isWorse(before.severity, 'unknown') && !before.isFlapping;
  const title = hasFailed && !isWorse(condition.severity, 'unknown') ? before.text : before.title;
  return title === undefined ? condition : { ...condition, title };
}

/** A flapping subject keeps its worst severity, so that transitions cause no notifications. */
function steadied(condition: Condition, before: Condition): Condition {
  // A later output may already be an unconfirmed failure, and the recovery quotes it.
  const text =
    condition.severity === 'ok' && before.severity === 'ok' ? before.text : condition.text;
  // The recovery's title depends on what had failed.
  if (condition.severity === 'ok' && before.isAgentStopped)
    return { ...condition, text, isAgentStopped: true };
  if (!condition.isFlapping || !isWorse(before.severity, condition.severity))
    return text === condition.text ? condition : { ...condition, text };
  return { ...condition, severity: before.severity };
}

function sortKey({ condition: { kind, key } }: Subject): string {
  return `${kind === 'node' ? 0 : 1}${key}`;
}
