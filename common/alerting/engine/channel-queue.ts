import type { ChannelTerms } from '../alert-route';
import { countMessage, isInDigests, limitText, releaseMs, type Urgency } from './hourly-limit';
import { isNewFailure, type NotifiedChannel } from './notified';
import type { OpenIncident } from './open-incident';
import type { PendingNotification } from './pending-notification';

/** The times of a pending notification. */
export interface DueTimes {
  /** When the route's waits end. */
  readonly dueMs: number;
  /** When the hourly limit lets it pass. */
  readonly releaseMs: number;
}

/** More incidents are only counted in a note. */
const NUMBERS_MAX = 10;

/** A channel's pending notifications and hourly limit. */
export class ChannelQueue {
  readonly channelId: string;
  /** By incident ID. */
  readonly #pending = new Map<string, PendingNotification & { readonly urgency: Urgency }>();
  #sentMs: readonly number[];
  /** Whether there are unsaved changes. */
  isChanged = false;
  /** Incidents that the limit has withheld since the last message. */
  readonly #withheld = new Set<OpenIncident>();

  constructor(channelId: string, sentMs: readonly number[] = []) {
    this.channelId = channelId;
    this.#sentMs = sentMs;
  }

  /** Sets an incident's pending notification; undefined if the channel is up to date. */
  put(incidentId: string, pending: PendingNotification | undefined): void {
    if (pending === undefined) this.#pending.delete(incidentId);
    else this.#pending.set(incidentId, { ...pending, urgency: urgencyOf(pending) });
  }

  dueMsOf(incidentId: string, { hourlyMax }: ChannelTerms): DueTimes | undefined {
    const pending = this.#pending.get(incidentId);
    if (pending === undefined) return undefined;
    return { dueMs: pending.dueMs, releaseMs: releaseMs(this.#sentMs, hourlyMax, pending.urgency) };
  }

  /** @returns the batch to send now: due notifications and any others eligible to join them */
  take(nowMs: number, { hourlyMax }: ChannelTerms): readonly PendingNotification[] {
    const due = [...this.#pending.values()].filter(({ dueMs }) => dueMs <= nowMs);
    if (due.every(({ urgency }) => releaseMs(this.#sentMs, hourlyMax, urgency) > nowMs)) {
      for (const { incident } of due) this.#withheld.add(incident);
      return [];
    }
    const batch = [...this.#pending.values()].filter(({ earliestMs }) => earliestMs <= nowMs);
    if (isInDigests(this.#sentMs, hourlyMax, nowMs)) return batch;
    // A recovery message holds only recoveries. Closed incidents follow in their own message.
    const isRecovery =
      batch.some(({ kind }) => kind === 'recovery') &&
      batch.every(({ kind }) => ['recovery', 'closed', 'reminder'].includes(kind));
    return isRecovery ? batch.filter(({ kind }) => kind !== 'closed') : batch;
  }

  /** @returns the message's notes about the limit */
  send(
    nowMs: number,
    batch: readonly PendingNotification[],
    { hourlyMax }: ChannelTerms,
  ): readonly string[] {
    const { sentMs, announcement } = countMessage(this.#sentMs, hourlyMax, nowMs);
    this.#sentMs = sentMs;
    this.isChanged = true;
    const delay = this.#delayNote(batch, hourlyMax);
    this.#withheld.clear();
    return [announcement, delay].filter((note) => note !== undefined);
  }

  /** When the next notification is due. */
  nextMs(nowMs: number, { hourlyMax }: ChannelTerms): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { dueMs, urgency } of this.#pending.values()) {
      nextMs = Math.min(
        nextMs,
        dueMs > nowMs ? dueMs : releaseMs(this.#sentMs, hourlyMax, urgency),
      );
    }
    return nextMs;
  }

  shift(byMs: number): void {
    this.#sentMs = this.#sentMs.map((sentMs) => sentMs - byMs);
    this.isChanged = true;
  }

  toNotified(): NotifiedChannel {
    return { channelId: this.channelId, sentMs: this.#sentMs };
  }

  /** Names the limit, and the problems that ended before the channel was notified of them. */
  #delayNote(batch: readonly PendingNotification[], hourlyMax: number): string | undefined {
    const late = batch.filter(({ incident }) => this.#withheld.has(incident)).length;
    const ended = [...this.#withheld].filter(
      ({ closedMs, ledgers }) => closedMs !== null && !ledgers.has(this.channelId),
    );
    const missed = ended.map(({ id }) => `#${id}`);
    const limit = `the channel ${limitText(hourlyMax)}`;
    const delayed = `${late < batch.length ? 'part of this message' : 'this'} was delayed by ${limit}`;
    if (missed.length === 0) return late === 0 ? undefined : delayed;
    const more = missed.length > NUMBERS_MAX ? ` and ${missed.length - NUMBERS_MAX} more` : '';
    const [was, has] = missed.length === 1 ? ['was', 'has'] : ['were', 'have'];
    const withheld = `${missed.slice(0, NUMBERS_MAX).join(', ')}${more} ${was} withheld`;
    return `${late === 0 ? `${withheld} by ${limit}` : `${delayed}; ${withheld}`} and ${has} since ${endingOf(ended)}`;
  }
}

function endingOf(incidents: readonly OpenIncident[]): string {
  const closed = incidents.filter(({ subjects }) =>
    [...subjects.values()].some(({ isGone }) => isGone),
  );
  if (closed.length === 0) return 'resolved';
  return closed.length < incidents.length
    ? 'ended, some without a recovery'
    : 'been closed without a recovery';
}

function urgencyOf({ isUrgent, changes }: PendingNotification): Urgency {
  if (isUrgent) return 'critical';
  const isProblem = changes.some(({ subject, from }) => isNewFailure(subject.condition, from));
  return isProblem ? 'problem' : 'routine';
}
