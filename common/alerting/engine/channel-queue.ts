import type { ChannelTerms } from '../alert-route';
import type { NotifiedChannel } from './notified';
import type { PendingNotification } from './pending-notification';

const HOUR_MS = 3_600_000;
/** Of all that a channel takes, kept for what is urgent: many slight things must not hide a critical one. */
const RESERVE_SHARE = 0.2;

/** What had to wait because the channel had its fill. */
interface Waited {
  /** Incidents, in all. */
  readonly all: number;
  /** The number included in this notification. */
  readonly told: number;
}

/** A channel's pending notifications and rate limit. */
export class ChannelQueue {
  readonly channelId: string;
  /** By the id of the incident. */
  readonly #pending = new Map<string, PendingNotification>();
  #sentMs: readonly number[];
  /** It differs from what was written. */
  isChanged = false;
  /** Incidents that were due while the channel had its fill. */
  readonly #waited = new Set<string>();

  constructor(channelId: string, sentMs: readonly number[] = []) {
    this.channelId = channelId;
    this.#sentMs = sentMs;
  }

  /** Sets an incident's pending notification; undefined if the channel is up to date. */
  put(incidentId: string, pending: PendingNotification | undefined): void {
    if (pending === undefined) this.#pending.delete(incidentId);
    else this.#pending.set(incidentId, pending);
  }

  dueMsOf(incidentId: string): number | undefined {
    return this.#pending.get(incidentId)?.dueMs;
  }

  /** @returns what goes out now, as one message: with what is due, all else that may go along */
  take(nowMs: number, terms: ChannelTerms): readonly PendingNotification[] {
    const due = [...this.#pending.values()].filter(({ dueMs }) => dueMs <= nowMs);
    if (due.length === 0) return [];
    if (due.every(({ isUrgent }) => this.#freeMs(nowMs, terms, isUrgent) > nowMs)) {
      for (const { incident } of due) this.#waited.add(incident.id);
      return [];
    }
    return [...this.#pending.values()].filter(({ earliestMs }) => earliestMs <= nowMs);
  }

  send(nowMs: number, notified: readonly PendingNotification[]): Waited {
    this.#sentMs = [...this.#sentMs.filter((sentMs) => sentMs > nowMs - HOUR_MS), nowMs];
    this.isChanged = true;
    const waited = this.#waited.size;
    const late = notified.filter(({ incident }) => this.#waited.has(incident.id));
    this.#waited.clear();
    return { all: waited, told: late.length };
  }

  /** When the next notification is due. */
  nextMs(nowMs: number, terms: ChannelTerms): number {
    const freeMs = this.#freeMs(nowMs, terms, false);
    const urgentMs = this.#freeMs(nowMs, terms, true);
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { dueMs, isUrgent } of this.#pending.values()) {
      nextMs = Math.min(nextMs, dueMs > nowMs ? dueMs : isUrgent ? urgentMs : freeMs);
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

  /**
   * From when on it takes another message. Of the reserve the first half goes out at once; the rest is
   * spread over the time until others may go on, so that something urgent never waits for all of that.
   */
  #freeMs(nowMs: number, { hourlyMax }: ChannelTerms, isUrgent: boolean): number {
    const recent = this.#sentMs.filter((sentMs) => sentMs > nowMs - HOUR_MS);
    const reserve = hourlyMax === 1 ? 0 : Math.ceil(hourlyMax * RESERVE_SHARE);
    const first = recent.at(reserve - hourlyMax);
    if (first === undefined) return 0;
    const freeMs = first + HOUR_MS;
    if (!isUrgent) return freeMs;
    const left = hourlyMax - recent.length;
    if (left <= 0) return (recent.at(-hourlyMax) ?? 0) + HOUR_MS;
    const lastMs = recent.at(-1) ?? 0;
    return left > reserve / 2 ? 0 : lastMs + Math.ceil((freeMs - lastMs) / left);
  }
}
