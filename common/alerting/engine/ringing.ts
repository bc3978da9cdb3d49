import type { Condition } from '../alert';
import type { NotificationLog } from './notification-log';
import type { OpenIncident, Subject } from './open-incident';
import type { ComparisonContext, PendingNotification } from './pending-notification';

/** What a channel that rings until it is stopped must do once a notification is sent. */
export interface Ringing {
  /** By subject key: whether it is a reason to ring. */
  readonly subjects: ReadonlyMap<string, boolean>;
  /** Undefined if the incident was no emergency to this channel, and is none now. */
  readonly isOn: boolean | undefined;
  /** Why the ringing stops or resumes, if the notification has no other content. */
  readonly reason?: string;
}

/** A flapping subject that has stopped ringing must stay critical for this long to ring again. */
const STEADY_MS = 300_000;

/** The longest that a change of the ringing waits to be grouped with others. */
const GROUP_WAIT_MS_MAX = 30_000;

/**
 * Starts and stops the emergencies of an incident. Other notifications cannot do so alone, because
 * flapping and suppressions withhold them.
 */
export class RingingReview {
  readonly #incident: OpenIncident;
  readonly #context: ComparisonContext;
  /** When to re-evaluate if nothing else changes. */
  nextMs = Number.POSITIVE_INFINITY;

  constructor(incident: OpenIncident, context: ComparisonContext) {
    this.#incident = incident;
    this.#context = context;
  }

  /** Adds the ringing to pending notifications, and a notification where only the ringing changes. */
  apply(pending: Map<string, PendingNotification>): void {
    for (const channelId of new Set([...this.#incident.ledgers.keys(), ...pending.keys()])) {
      if (!this.#context.routing.termsOf(channelId)?.rings) continue;
      const one = this.#review(channelId, pending.get(channelId));
      if (one !== undefined) pending.set(channelId, one);
    }
  }

  #review(
    channelId: string,
    other: PendingNotification | undefined,
  ): PendingNotification | undefined {
    const incident = this.#incident;
    const log = incident.ledgers.get(channelId);
    const wasOn = [...incident.subjects.keys()].some((key) => wasRinging(log, key));
    const ringing = this.#ringingAfter(channelId, other, wasOn);
    const isReleased =
      !wasOn &&
      [...ringing.subjects].some(
        ([key, isOn]) => isOn && log?.openOf(key)?.severity === 'critical',
      );
    const isStopped = wasOn && !ringing.isOn;
    // An acknowledgement has stopped it already.
    if (incident.ack !== null || !(isStopped || isReleased)) return other && { ...other, ringing };
    if (other === undefined || other.changes.length === 0) {
      const reason = isStopped ? this.#stopReason(log) : resumeReason(incident);
      return { ...update(incident, { ...ringing, reason }), isReleased };
    }
    const sinceMs = incident.pendingMs.get(channelId) ?? this.#context.nowMs;
    const times = { dueMs: Math.min(other.dueMs, sinceMs + GROUP_WAIT_MS_MAX), earliestMs: 0 };
    return { ...other, ...times, isUrgent: true, isReleased, ringing };
  }

  #ringingAfter(
    channelId: string,
    other: PendingNotification | undefined,
    wasOn: boolean,
  ): Ringing {
    const log = this.#incident.ledgers.get(channelId);
    const changed = new Set(other?.changes.map(({ subject }) => subject));
    const subjects = new Map<string, boolean>();
    let isCritical = false;
    for (const [key, subject] of this.#incident.subjects) {
      const known = changed.has(subject) ? subject.condition : log?.openOf(key);
      if (known === undefined || known.severity === 'ok') continue;
      isCritical ||= known.severity === 'critical';
      const isWanted = changed.has(subject) || this.#isRecipient(channelId, subject.condition);
      subjects.set(key, this.#rings(subject, log, isWanted && known.severity === 'critical'));
    }
    const isOn = [...subjects.values()].includes(true);
    return { subjects, isOn: isOn || wasOn || isCritical ? isOn : undefined };
  }

  /** While the status is uncertain, as without results or behind an outage, nothing changes. */
  #rings(subject: Subject, log: NotificationLog | undefined, mayStart: boolean): boolean {
    const { condition, observed } = subject;
    const { holdOf, silenceOf, nowMs } = this.#context;
    const severity = currentSeverity(subject);
    if (silenceOf(subject) !== null || severity === 'warning') return false;
    const isRinging = wasRinging(log, condition.key);
    if (severity === 'ok') return isRinging && this.#hasUnnotifiedSymptom(condition, log);
    if (isRinging || !mayStart || severity !== 'critical') return isRinging;
    if ((holdOf(subject)?.by ?? 'acknowledgement') !== 'acknowledgement') return false;
    if (!condition.isFlapping || log?.openOf(condition.key)?.severity !== 'critical') return true;
    const steadyMs = (observed?.sinceMs ?? nowMs) + STEADY_MS;
    if (steadyMs > nowMs) this.nextMs = Math.min(this.nextMs, steadyMs);
    return steadyMs <= nowMs;
  }

  /** One notified symptom stands for the others of its fault, until they are notified themselves. */
  #hasUnnotifiedSymptom(condition: Condition, log: NotificationLog | undefined): boolean {
    return (
      condition.severity === 'ok' &&
      this.#incident
        .symptomsLike(condition)
        .some((one) => one.condition.severity === 'critical' && !log?.openOf(one.condition.key))
    );
  }

  #isRecipient(channelId: string, condition: Condition): boolean {
    const recipients = this.#context.routing.recipientsOf(condition, 'critical');
    return recipients.some((one) => one.channelId === channelId);
  }

  #stopReason(log: NotificationLog | undefined): string {
    const reasons = [...this.#incident.subjects.values()]
      .filter(({ condition }) => wasRinging(log, condition.key))
      .map((subject) => {
        if (subject.isGone) return 'no longer monitored';
        const severity = currentSeverity(subject);
        const silence = severity === 'ok' ? null : this.#context.silenceOf(subject);
        if (silence !== null) return silence.kind === 'maintenance' ? 'in maintenance' : 'silenced';
        return severity === 'ok' ? 'currently OK' : 'currently a warning';
      });
    return [...new Set(reasons)].join(', ') || 'no longer monitored';
  }
}

/** A disabled channel receives nothing later, so its emergency must stop now. */
export function finalStop(
  incident: OpenIncident,
  channelId: string,
): PendingNotification | undefined {
  const log = incident.ledgers.get(channelId);
  if (log === undefined || log.takenBy !== null) return undefined;
  const ringing = [...log.subjects].filter(([, { isRinging }]) => isRinging);
  if (ringing.length === 0) return undefined;
  const subjects = new Map(ringing.map(([key]) => [key, false]));
  return update(incident, { subjects, isOn: false, reason: 'this channel was disabled' });
}

function resumeReason({ subjects }: OpenIncident): string {
  const isFlapping = [...subjects.values()].some(({ condition }) => condition.isFlapping);
  return isFlapping ? 'critical now' : 'notifications resumed';
}

function update(incident: OpenIncident, ringing: Ringing): PendingNotification {
  const times = { dueMs: 0, earliestMs: 0, isUrgent: true };
  return { incident, kind: 'update', changes: [], ...times, ringing };
}

/** Earlier versions did not record it. */
function wasRinging(log: NotificationLog | undefined, key: string): boolean {
  const notified = log?.openOf(key);
  return notified?.isRinging ?? notified?.severity === 'critical';
}

/** Undefined for a flapping subject that has not been observed since a restart. */
function currentSeverity({ condition, observed }: Subject): Condition['severity'] | undefined {
  return condition.isFlapping ? observed?.severity : condition.severity;
}
