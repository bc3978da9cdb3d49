import { HOUR_MS } from '@/common/base/duration';
import type { ChannelTerms } from '../alert-route';
import type { NotifiedChannel } from './notified';
import type { PendingNotification } from './pending-notification';

/** Share of the rate limit reserved for urgent alerts, so that minor ones cannot crowd them out. */
const RESERVE_SHARE = 0.2;

/** Incidents delayed by the rate limit. */
interface Waited {
  /** Total number of incidents. */
  readonly all: number;
  /** The number included in this notification. */
  readonly notified: number;
}

/** A channel's pending notifications and rate limit. */
export class ChannelQueue {
  readonly channelId: string;
  /** By incident ID. */
  readonly #pending = new Map<string, PendingNotification>();
  #sentMs: readonly number[];
  /** Whether there are unsaved changes. */
  isChanged = false;
  /** Incidents that became due while the channel was rate-limited. */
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

  /** @returns the batch to send now: due notifications and any others eligible to join them */
  take(nowMs: number, terms: ChannelTerms): readonly PendingNotification[] {
    const due = [...this.#pending.values()].filter(({ dueMs }) => dueMs <= nowMs);
    if (due.length === 0) return [];
    if (due.every(({ isUrgent }) => this.#freeMs(nowMs, terms, isUrgent) > nowMs)) {
      for (const { incident } of due) this.#waited.add(incident.id);
      return [];
    }
    const batch = [...this.#pending.values()].filter(({ earliestMs }) => earliestMs <= nowMs);
    // A recovery message holds only recoveries. Closed incidents follow in their own message.
    const isRecovery =
      batch.some(({ kind }) => kind === 'recovery') &&
      batch.every(({ kind }) => ['recovery', 'closed', 'reminder'].includes(kind));
    return isRecovery ? batch.filter(({ kind }) => kind !== 'closed') : batch;
  }

  send(nowMs: number, notified: readonly PendingNotification[]): Waited {
    this.#sentMs = [...this.#sentMs.filter((sentMs) => sentMs > nowMs - HOUR_MS), nowMs];
    this.isChanged = true;
    const waited = this.#waited.size;
    const late = notified.filter(({ incident }) => this.#waited.has(incident.id));
    this.#waited.clear();
    return { all: waited, notified: late.length };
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
   * When the channel can next send. Half the reserve is available immediately. The rest is spread
   * until normal sending resumes, so an urgent alert never waits that whole period.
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
