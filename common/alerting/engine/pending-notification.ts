import { isOtherVariant, isWorse } from '../alert';
import type { MessageKind } from '../alert-message';
import type { AlertRoute, ChannelTerms } from '../alert-route';
import { DEFAULT_GROUP_WAIT_MS } from '../alert-route';
import { declaredTraits } from '../condition-meaning';
import { sourceOf, traitsOf } from '../problem-sources';
import { hasLostResults, LOST_RESULTS_MS } from './lost-results';
import type { NotificationLog } from './notification-log';
import type { NotifiedSubject } from './notified';
import { isNewFailure, notifiedAs } from './notified';
import type { OpenIncident, Subject } from './open-incident';
import { type Ringing, RingingReview } from './ringing';
import { dueMsOf, type Recipient, type Routing } from './routing';
import type { SilenceSuppression, Suppression } from './suppression';
import { catchUpMsOf } from './symptoms';
import { groupWaitMs, notifiableMs } from './waits';

/**
 * Unsent incident changes for one channel. Without changes, it is a reminder or an acknowledgement
 * update.
 */
export interface PendingNotification {
  readonly incident: OpenIncident;
  readonly kind: Exclude<MessageKind, 'test'>;
  readonly changes: readonly Change[];
  /** The deadline for sending it. */
  readonly dueMs: number;
  /** The earliest time that it may join another batch. */
  readonly earliestMs: number;
  /** May use the reserve of a rate-limited channel. */
  readonly isUrgent: boolean;
  /** An acknowledgement that the channel knew about was withdrawn, or its ringing resumes. */
  readonly isReleased?: boolean;
  /** Only for a channel that rings. */
  readonly ringing?: Ringing;
}

export interface Change {
  readonly subject: Subject;
  /** Undefined if the channel knows no open problem for the subject. */
  readonly from: NotifiedSubject | undefined;
}

export interface Comparison {
  readonly pending: ReadonlyMap<string, PendingNotification>;
  /** When to re-evaluate if nothing else changes. */
  readonly nextMs: number;
}

export interface ComparisonContext {
  readonly routing: Routing;
  /** Why notifications are suppressed or, for an OK subject, why its status is uncertain. */
  readonly holdOf: (subject: Subject) => Suppression | null;
  /** The matching silence, even if another suppression takes precedence. */
  readonly silenceOf: (subject: Subject) => SilenceSuppression | null;
  readonly nowMs: number;
}

/** The reminder interval for acknowledged incidents, so that none is silent forever. */
const ACKNOWLEDGED_REPEAT_MS = 7 * 86_400_000;

/** Further failures of an open incident are spaced by at most this, whatever the group interval. */
const NEW_FAILURE_INTERVAL_MS = 30_000;

/** Per-channel accumulator used while iterating over subjects. */
interface Draft {
  readonly changes: Change[];
  gatherMs: number;
  intervalMs: number;
  /** Infinity if reminders are disabled. */
  repeatMs: number;
  isEscalated: boolean;
  added: number;
  ended: number;
}

/** Compares an incident's status with each channel's notification log. */
export function compareWithNotified(incident: OpenIncident, court: ComparisonContext): Comparison {
  const subjects = [...incident.subjects.values()].map((subject) => ({
    subject,
    hold: court.holdOf(subject),
  }));
  const isWaiting = subjects.some(
    ({ subject, hold }) => hold === null && subject.condition.severity !== 'ok',
  );
  if (isWaiting !== (incident.waitingMs !== null)) {
    incident.waitingMs = isWaiting ? court.nowMs : null;
    incident.isChanged = true;
  }

  const drafts = new Drafts(incident, court);
  for (const { subject, hold } of subjects) {
    incident.assumeOutdated(subject);
    if (!drafts.awaitsResults(subject)) drafts.compare(subject, hold);
    if (subject.condition.severity === 'ok') continue;
    if (hold === null) drafts.addRecipients(subject);
    else if (hold.by === 'acknowledgement') drafts.remember(subject);
  }
  drafts.mute(subjects.filter(({ subject }) => subject.condition.severity !== 'ok'));
  const pending = drafts.toPending();
  const ringing = new RingingReview(incident, court);
  ringing.apply(pending);
  incident.isRestored = false;
  return { pending, nextMs: Math.min(drafts.nextMs, ringing.nextMs) };
}

class Drafts {
  readonly #incident: OpenIncident;
  readonly #court: ComparisonContext;
  readonly #drafts = new Map<string, Draft>();
  nextMs = Number.POSITIVE_INFINITY;

  constructor(incident: OpenIncident, court: ComparisonContext) {
    this.#incident = incident;
    this.#court = court;
  }

  /** A short gap in results is not worth an update, nor is the end of one symptom before another. */
  awaitsResults({ condition, changedMs }: Subject): boolean {
    const others = condition.severity === 'ok' ? this.#incident.symptomsLike(condition) : [];
    // A comparison with the past that is only recorded delays no recovery.
    const waitsMs = others
      .filter((other) => other.condition.severity !== 'ok')
      .filter(
        (other) => !declaredTraits(other.condition).isDelayed || !this.#court.silenceOf(other),
      )
      .map((other) => catchUpMsOf(other.condition));
    const isPartial = waitsMs.length > 0;
    const untilMs = changedMs + (isPartial ? Math.max(...waitsMs) : LOST_RESULTS_MS);
    if (!(isPartial || hasLostResults(condition)) || untilMs <= this.#court.nowMs) return false;
    this.nextMs = Math.min(this.nextMs, untilMs);
    return true;
  }

  /** Withholds partial recoveries from the channels for which everything that remains is silenced. */
  mute(failing: readonly { readonly subject: Subject; readonly hold: Suppression | null }[]): void {
    for (const [channelId, { changes, ended }] of this.#drafts) {
      if (ended === 0 || ended < changes.length) continue;
      const log = this.#incident.ledgers.get(channelId);
      const known = failing.filter(({ subject }) => log?.openOf(subject.condition.key));
      if (known.length > 0 && known.every(({ hold }) => hold?.by === 'silence'))
        this.#drafts.delete(channelId);
    }
  }

  /** Finds changes since the last notification. */
  compare(subject: Subject, hold: Suppression | null): void {
    const { condition } = subject;
    for (const ledger of this.#incident.ledgers.values()) {
      const from = ledger.openOf(condition.key);
      const terms = this.#court.routing.termsOf(ledger.channelId);
      if (from === undefined || terms === undefined || !needsNotification(subject, from, hold))
        continue;
      // Outside its hours or its turn, a channel receives only recoveries.
      const { routing } = this.#court;
      const isWrong = condition.severity !== 'ok';
      if (isWrong && routing.isOff(ledger.channelId, condition, from.severity)) continue;
      if (isUnwanted(subject, from, terms)) {
        ledger.record(condition.key, notifiedAs(condition, this.#court.nowMs));
        continue;
      }
      const seats = this.#court.routing.recipientsOf(condition, from.severity);
      const draft = this.#draftOf(ledger.channelId);
      draft.changes.push({ subject, from });
      if (condition.severity === 'ok') draft.ended += 1;
      pace(draft, seats.find(({ channelId }) => channelId === ledger.channelId)?.route);
    }
  }

  /** Finds a subject's recipients and their due times. */
  addRecipients(subject: Subject): void {
    const { condition } = subject;
    const waitingMs = this.#incident.waitingMs ?? this.#court.nowMs;
    for (const seat of this.#court.routing.recipientsOf(condition, condition.severity)) {
      const isNotified =
        this.#incident.ledgers.get(seat.channelId)?.openOf(condition.key) !== undefined;
      const dueMs = isNotified
        ? dueMsOf(seat, waitingMs)
        : notifiableMs(subject, seat, this.#court);
      if (dueMs > this.#court.nowMs) this.nextMs = Math.min(this.nextMs, dueMs);
      else this.#take(subject, seat, isNotified);
    }
  }

  /** Reminds about an acknowledged problem. If nobody on call knows it, reminds those who were. */
  remember({ condition }: Subject): void {
    const { routing } = this.#court;
    const current = routing.recipientsOf(condition, condition.severity);
    const isKnown = current.some(({ channelId }) =>
      this.#incident.ledgers.get(channelId)?.openOf(condition.key),
    );
    const former = isKnown ? [] : routing.rotaChannelsOf(condition);
    for (const { channelId, route } of [...current, ...former]) {
      if (route.repeatMs === 0 || traitsOf(sourceOf(condition)).hasNoReminders) continue;
      const draft = this.#draftOf(channelId);
      draft.repeatMs = Math.min(draft.repeatMs, Math.max(route.repeatMs, ACKNOWLEDGED_REPEAT_MS));
    }
  }

  #take(subject: Subject, { channelId, afterMs, route }: Recipient, isNotified: boolean): void {
    const draft = this.#draftOf(channelId);
    if (route.repeatMs > 0 && !traitsOf(sourceOf(subject.condition)).hasNoReminders)
      draft.repeatMs = Math.min(draft.repeatMs, route.repeatMs);
    if (isNotified) return;
    draft.changes.push({ subject, from: undefined });
    draft.added += 1;
    draft.isEscalated ||= afterMs > 0;
    pace(draft, { gatherMs: groupWaitMs(subject.condition, route), intervalMs: route.intervalMs });
  }

  #draftOf(channelId: string): Draft {
    const known = this.#drafts.get(channelId);
    if (known !== undefined) return known;
    const endless = Number.POSITIVE_INFINITY;
    const draft: Draft = {
      changes: [],
      gatherMs: endless,
      intervalMs: endless,
      repeatMs: endless,
      isEscalated: false,
      added: 0,
      ended: 0,
    };
    this.#drafts.set(channelId, draft);
    return draft;
  }

  toPending(): Map<string, PendingNotification> {
    const { pendingMs } = this.#incident;
    for (const channelId of pendingMs.keys()) {
      if ((this.#drafts.get(channelId)?.changes.length ?? 0) === 0) pendingMs.delete(channelId);
    }
    const pending = new Map<string, PendingNotification>();
    for (const [channelId, draft] of this.#drafts) {
      const one =
        draft.changes.length > 0 ? this.#notify(channelId, draft) : this.#remind(channelId, draft);
      if (one !== undefined) pending.set(channelId, one);
    }
    for (const ledger of this.#incident.ledgers.values()) {
      const one = this.#handOver(ledger, pending.get(ledger.channelId));
      if (one !== undefined) pending.set(ledger.channelId, one);
    }
    return pending;
  }

  /** Channels that track acknowledgements get them immediately, to stop their own escalation. */
  #handOver(
    { channelId, open, takenBy }: NotificationLog,
    other: PendingNotification | undefined,
  ): PendingNotification | undefined {
    const { routing, nowMs } = this.#court;
    const incident = this.#incident;
    const by = incident.ack?.by ?? null;
    const isKnown = open === 0 || incident.closedMs !== null || takenBy === by;
    if (isKnown || !routing.termsOf(channelId)?.receivesAcknowledgements) return undefined;
    const isReleased = by === null;
    // Another pending update can carry this change.
    if (isReleased && other !== undefined && other.changes.length > 0) {
      return { ...other, isReleased };
    }
    const times = { dueMs: nowMs, earliestMs: 0, isUrgent: true };
    return { incident, kind: 'update', changes: [], ...times, isReleased };
  }

  #notify(channelId: string, draft: Draft): PendingNotification {
    const incident = this.#incident;
    const sinceMs = incident.pendingMs.get(channelId) ?? this.#pendingSince(draft);
    incident.pendingMs.set(channelId, sinceMs);
    const ledger = incident.ledgers.get(channelId);
    const openBefore = ledger?.open ?? 0;
    const isOver = openBefore + draft.added - draft.ended === 0;
    const isWorst = draft.changes.some(({ subject }) =>
      isWorse(subject.condition.severity, ledger?.worst ?? 'ok'),
    );
    // New, resolved and worsened problems are sent promptly. Other updates are spaced out.
    const intervalMs = draft.changes.some(({ subject, from }) =>
      isNewFailure(subject.condition, from),
    )
      ? Math.min(draft.intervalMs, NEW_FAILURE_INTERVAL_MS)
      : draft.intervalMs;
    const earliestMs =
      openBefore === 0 || isOver || isWorst ? 0 : (ledger?.lastMs ?? 0) + intervalMs;
    const ending = draft.changes.some(({ subject }) => subject.isGone) ? 'closed' : 'recovery';
    const fresh = draft.isEscalated ? 'escalation' : 'problem';
    return {
      incident,
      kind: isOver ? ending : openBefore === 0 ? fresh : 'update',
      changes: draft.changes,
      dueMs: Math.max(sinceMs + draft.gatherMs, earliestMs),
      earliestMs,
      isUrgent: draft.changes.some(isNewlyCritical),
    };
  }

  /** A restart does not reset the group wait. */
  #pendingSince({ changes }: Draft): number {
    const { nowMs } = this.#court;
    if (!this.#incident.isRestored) return nowMs;
    return changes.reduce((first, { subject }) => Math.min(first, subject.changedMs), nowMs);
  }

  #remind(channelId: string, { repeatMs }: Draft): PendingNotification | undefined {
    const ledger = this.#incident.ledgers.get(channelId);
    if (ledger === undefined || ledger.open === 0 || repeatMs === Number.POSITIVE_INFINITY) {
      return undefined;
    }
    const dueMs = Math.max(ledger.lastMs, this.#incident.ack?.atMs ?? 0) + repeatMs;
    const times = { dueMs, earliestMs: dueMs, isUrgent: false };
    return { incident: this.#incident, kind: 'reminder', changes: [], ...times };
  }
}

/** Uses the shortest timings among the routes, or the defaults if no route remains. */
function pace(draft: Draft, route: Pick<AlertRoute, 'gatherMs' | 'intervalMs'> | undefined): void {
  draft.gatherMs = Math.min(draft.gatherMs, route?.gatherMs ?? DEFAULT_GROUP_WAIT_MS);
  draft.intervalMs = Math.min(draft.intervalMs, route?.intervalMs ?? 300_000);
}

function isNewlyCritical({ subject: { condition }, from }: Change): boolean {
  return condition.severity === 'critical' && from?.severity !== 'critical';
}

/** After a flapping notification, only a rise to critical is sent until it ends. */
function needsNotification(
  { condition }: Subject,
  notified: NotifiedSubject,
  hold: Suppression | null,
): boolean {
  if (hold !== null) return false;
  if (notified.isFlapping && condition.isFlapping)
    return condition.severity === 'critical' && notified.severity !== 'critical';
  if (Boolean(notified.isMissing) !== Boolean(condition.isMissing)) return true;
  if (isOtherVariant(condition, notified)) return true;
  return notified.severity !== condition.severity || notified.isFlapping !== condition.isFlapping;
}

/** Some channels do not receive improvements. Losing the results is not one. */
function isUnwanted(
  { condition }: Subject,
  notified: NotifiedSubject,
  { tellsRecovery }: ChannelTerms,
) {
  return (
    !tellsRecovery && !hasLostResults(condition) && isWorse(notified.severity, condition.severity)
  );
}
