import type { Condition } from '../alert';
import { declaredTraits } from '../condition-meaning';
import { isLikeCheck } from '../problem-sources';
import type { SavedAlerts } from './alert-effects';
import {
  burstCause,
  causesOf,
  isCollectorCause,
  isItemCause,
  joinCauses,
  splitCauses,
} from './cause';
import { OpenIncident, type Subject } from './open-incident';
import { covers, supersedes } from './symptoms';

/** A problem with the same cause joins an incident within this time of the last addition. */
const JOIN_MS = 300_000;
/** A comparison with the past takes up to 15 minutes to notice a fault. */
const DELAYED_JOIN_MS = 1_200_000;

/** A problem that recurs within this time of resolution reopens its incident. */
export const REOPEN_MS = 300_000;

/** When more items of a check than this fail at once, they share an incident. */
const SEPARATE_ITEMS_MAX = 5;

/** Tracks incidents that are not final and assigns new problems to them. */
export class IncidentRegistry {
  readonly #newId: () => string;
  readonly #incidents = new Map<string, OpenIncident>();
  /** The newest incident per cause. */
  readonly #newest = new Map<string, OpenIncident>();

  constructor(saved: SavedAlerts | undefined, newId?: () => string) {
    let number = saved?.lastNumber ?? 0;
    this.#newId = newId ?? (() => String(++number));
    for (const incident of saved?.incidents ?? []) {
      if (!incident.isSettled) this.#add(OpenIncident.from(incident));
    }
    for (const notified of saved?.told ?? []) this.find(notified.incidentId)?.restore(notified);
  }

  all(): Iterable<OpenIncident> {
    return this.#incidents.values();
  }

  find(incidentId: string): OpenIncident | undefined {
    return this.#incidents.get(incidentId);
  }

  /**
   * Assigns new problems to incidents.
   * @param neededBy the failing dependency role, or null
   */
  join(
    subjects: readonly Subject[],
    neededBy: (subject: Subject) => string | null,
    nowMs: number,
  ): void {
    const items = new Map<string | null, Set<string>>();
    for (const { check, item } of subjects.map(({ condition }) => condition)) {
      if (item !== undefined) items.set(check, (items.get(check) ?? new Set<string>()).add(item));
    }
    for (const subject of subjects) {
      const { condition } = subject;
      const needed = neededBy(subject);
      if (needed === null && this.#joinFault(subject, nowMs)) continue;
      const causes = causesOf(condition, needed);
      const isBurst =
        causes.some(isItemCause) && (items.get(condition.check)?.size ?? 0) > SEPARATE_ITEMS_MAX;
      this.#assign(subject, isBurst ? [burstCause(condition)] : causes, nowMs);
    }
  }

  /** Adds a further symptom of a service that has just failed to the incident of that failure. */
  #joinFault(subject: Subject, nowMs: number): boolean {
    const { condition } = subject;
    if (!isLikeCheck(condition)) return false;
    for (const incident of this.#incidents.values()) {
      const symptoms = incident.symptomsLike(condition);
      if (symptoms.length === 0) continue;
      const recent = symptoms.filter(
        (one) => isRecent(one, condition, nowMs) && !isExplainedOtherwise(one, condition),
      );
      const isCovered = recent.some((one) => covers(one.condition, condition));
      if (recent.length === 0 || (incident.ack?.isSticky && !isCovered)) continue;
      subject.incident = incident;
      incident.change(subject);
      if (!isCovered) incident.worsen();
      return true;
    }
    return false;
  }

  #assign(subject: Subject, causes: readonly string[], nowMs: number): void {
    const incident =
      causes.map((cause) => this.#newest.get(cause)).find((one) => isJoinable(one, nowMs)) ??
      this.#add(new OpenIncident(this.#newId(), joinCauses(causes), nowMs));
    incident.joinedMs = nowMs;
    subject.incident = incident;
    incident.change(subject);
    // Another check of the same collector is not a new failure.
    if (!isCollectorCause(incident.cause)) incident.worsen();
  }

  /** @returns the incidents that became final, which are removed from the registry */
  finalize(nowMs: number, isOwed: (incident: OpenIncident) => boolean): readonly OpenIncident[] {
    const settled = [...this.#incidents.values()].filter(
      (incident) =>
        incident.closedMs !== null && incident.closedMs + REOPEN_MS <= nowMs && !isOwed(incident),
    );
    for (const incident of settled) {
      this.#incidents.delete(incident.id);
      for (const cause of splitCauses(incident.cause)) {
        if (this.#newest.get(cause) === incident) this.#newest.delete(cause);
      }
    }
    return settled;
  }

  /** When the next incident can become final. Pending notifications are scheduled separately. */
  nextMs(nowMs: number): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { closedMs } of this.#incidents.values()) {
      const settledMs = (closedMs ?? Number.POSITIVE_INFINITY) + REOPEN_MS;
      if (settledMs > nowMs) nextMs = Math.min(nextMs, settledMs);
    }
    return nextMs;
  }

  #add(incident: OpenIncident): OpenIncident {
    this.#incidents.set(incident.id, incident);
    for (const cause of splitCauses(incident.cause)) {
      const newest = this.#newest.get(cause);
      if (newest === undefined || newest.joinedMs <= incident.joinedMs) {
        this.#newest.set(cause, incident);
      }
    }
    return incident;
  }
}

/**
 * Only a relapse reopens an incident. A sticky acknowledgement must not hide new problems, and an
 * item keeps its acknowledgement.
 */
function isJoinable(incident: OpenIncident | undefined, nowMs: number): incident is OpenIncident {
  if (!incident?.isFailing) return false;
  const { cause, joinedMs, ack } = incident;
  if (isCollectorCause(cause)) return true;
  return nowMs - joinedMs < JOIN_MS && (ack === null || !(ack.isSticky || isItemCause(cause)));
}

/** Whether a new problem is close enough in time to belong to the same fault. */
function isRecent(
  { condition: known, changedMs }: Subject,
  added: Condition,
  nowMs: number,
): boolean {
  // An average reaches its limit minutes after the fault, which may have ended by then.
  if (known.severity === 'ok')
    return declaredTraits(added).isDelayed === true && nowMs - changedMs < REOPEN_MS;
  return (
    nowMs - changedMs < joinMsOf(known, added) ||
    supersedes(known, added) ||
    isItsLoss(known, added)
  );
}

/** A departure from the past has many possible causes, and must not link two of them. */
function isExplainedOtherwise({ condition, incident }: Subject, added: Condition): boolean {
  if (!declaredTraits(condition).isDelayed || covers(condition, added)) return false;
  return (incident?.symptomsLike(condition) ?? []).some((other) =>
    covers(other.condition, condition),
  );
}

/** An item that has been failing for long may be removed instead of repaired. */
function isItsLoss(known: Condition, { isMissing, item }: Condition): boolean {
  return isMissing === true && item === known.item;
}

function joinMsOf(...conditions: readonly Condition[]): number {
  return conditions.some((one) => declaredTraits(one).isDelayed) ? DELAYED_JOIN_MS : JOIN_MS;
}
