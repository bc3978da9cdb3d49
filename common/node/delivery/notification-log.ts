import type { AlertEffects, SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { unsettledIfOwed } from '@/common/alerting/engine/merge-saved';
import {
  type NotifiedChannel,
  type NotifiedIncident,
  withUnconfirmed,
} from '@/common/alerting/engine/notified';
import { applyEffects } from './apply-effects';
import type { DeliveryOutcome } from './delivery-outcome';
import { cappedPauseMs, earlyRetryMs, newProblemsOf } from './early-retry';

interface Unreached {
  /** The state last delivered to the channel. */
  readonly told: readonly NotifiedIncident[];
  /** Its send times before the failure, since failed attempts do not count towards its limit. */
  readonly sent: readonly NotifiedChannel[];
  /** Null while a delivery is in progress. */
  readonly retryMs: number | null;
  /** The earliest retry that a new alert may cause. */
  readonly earliestMs: number | null;
}

const PAUSES_MS = [15, 30, 60, 120, 300, 600, 900].map((seconds) => seconds * 1_000);

/**
 * Records delivered notifications only. After a failure, the channel receives the current status on
 * its next attempt, without problems that have since been resolved.
 */
export class NotificationLog {
  #saved: SavedAlerts;
  readonly #unreached = new Map<string, Unreached>();
  /** Consecutive failures. */
  readonly #failures = new Map<string, { readonly count: number; readonly sinceMs: number }>();
  /** The problems that each channel is owed. A resumed engine reports them again, but they are not new. */
  readonly #owed = new Map<string, ReadonlySet<string>>();

  constructor(saved: SavedAlerts) {
    this.#saved = saved;
  }

  /** @returns the messages to send; call `reached` or `missed` for each of their channels */
  take(effects: AlertEffects, nowMs: number): AlertEffects['messages'] {
    const before = this.#saved;
    this.#saved = applyEffects(this.#saved, effects, nowMs);
    for (const { channelId, message } of effects.messages)
      this.#owe(channelId, newProblemsOf(message));
    const messages = effects.messages.filter(({ channelId }) => !this.#unreached.has(channelId));
    for (const { channelId } of messages) {
      const told = before.told.filter((one) => one.channelId === channelId);
      const sent = before.channels.filter((one) => one.channelId === channelId);
      this.#unreached.set(channelId, { told, sent, retryMs: null, earliestMs: null });
    }
    return messages;
  }

  /** A new problem cuts the backoff of a failing channel short. */
  #owe(channelId: string, problems: readonly string[]): void {
    const owed = this.#owed.get(channelId) ?? new Set();
    if (problems.every((problem) => owed.has(problem))) return;
    this.#owed.set(channelId, new Set([...owed, ...problems]));
    const unreached = this.#unreached.get(channelId);
    if (unreached) this.#unreached.set(channelId, { ...unreached, retryMs: unreached.earliestMs });
  }

  /** Marks the notification about these incidents as rejected. It is not sent again. */
  rejected(channelId: string, incidentIds: readonly string[]): void {
    const told = this.#saved.told.map((one) =>
      one.channelId === channelId && incidentIds.includes(one.incidentId)
        ? { ...one, isUndelivered: true }
        : one,
    );
    this.#saved = { ...this.#saved, told };
  }

  /** Records the delivery of one of a channel's messages, which covers these incidents. */
  reachedPart(channelId: string, incidentIds: readonly string[]): void {
    const unreached = this.#unreached.get(channelId);
    if (unreached === undefined) return;
    const isPart = (one: NotifiedIncident) => incidentIds.includes(one.incidentId);
    const known = this.#saved.told.filter((one) => one.channelId === channelId && isPart(one));
    const notified = [...unreached.told.filter((one) => !isPart(one)), ...known];
    this.#unreached.set(channelId, { ...unreached, told: notified });
  }

  reached(channelId: string): void {
    this.#unreached.delete(channelId);
    this.#failures.delete(channelId);
    this.#owed.delete(channelId);
  }

  missed(channelId: string, nowMs: number, outcome: DeliveryOutcome): void {
    const { count = 0, sinceMs = nowMs } = this.#failures.get(channelId) ?? {};
    this.#failures.set(channelId, { count: count + 1, sinceMs });
    const stepMs = PAUSES_MS[Math.min(count, PAUSES_MS.length - 1)] ?? 0;
    const pauseMs = cappedPauseMs(stepMs, nowMs - sinceMs);
    const { told = [], sent = [] } = this.#unreached.get(channelId) ?? {};
    const retryMs = nowMs + Math.max(pauseMs, outcome.retryAfterMs ?? 0);
    const earliestMs = Math.min(retryMs, nowMs + earlyRetryMs(outcome));
    this.#unreached.set(channelId, { told, sent, retryMs, earliestMs });
  }

  /** @returns whether a channel is due for a retry, in which case an engine resumes from `known` */
  release(nowMs: number): boolean {
    const due = [...this.#unreached].filter(
      ([, { retryMs }]) => retryMs !== null && retryMs <= nowMs,
    );
    if (due.length === 0) return false;
    this.#saved = this.known();
    for (const [channelId] of due) this.#unreached.delete(channelId);
    return true;
  }

  /** The state to transfer to another engine, agent or server. */
  known(): SavedAlerts {
    const notified = [
      ...this.#saved.told.filter(({ channelId }) => !this.#unreached.has(channelId)),
      ...[...this.#unreached.values()].flatMap((one) => one.told),
    ];
    const incidents = unsettledIfOwed(this.#saved.incidents, notified);
    const channels = [
      ...this.#saved.channels.filter(({ channelId }) => !this.#unreached.has(channelId)),
      ...[...this.#unreached.values()].flatMap((one) => one.sent),
    ];
    return { ...this.#saved, told: notified, incidents, channels };
  }

  /** The state from which to resume after a crash, which leaves deliveries in progress unconfirmed. */
  inFlight(): SavedAlerts {
    const known = this.known();
    const keyOf = ({ incidentId, channelId }: NotifiedIncident) => `${incidentId} ${channelId}`;
    const notified = new Map(known.told.map((one) => [keyOf(one), one]));
    for (const sent of this.#saved.told) {
      if (this.#unreached.get(sent.channelId)?.retryMs !== null) continue;
      const nothing = { ...sent, messages: 0, lastMs: 0, takenBy: null, subjects: {} };
      notified.set(keyOf(sent), withUnconfirmed(notified.get(keyOf(sent)) ?? nothing, sent));
    }
    const all = [...notified.values()];
    return { ...known, told: all, incidents: unsettledIfOwed(known.incidents, all) };
  }
}
