import { chunked } from '@/common/base/chunked';
import type { AlertSettings, DeliveryTerms } from './alert-settings';
import { ChannelQueue, type DueTimes } from './channel-queue';
import type { EffectsDraft } from './effects-draft';
import { type NotificationDraft, writeMessage } from './message-writer';
import type { NotifiedChannel } from './notified';
import { notifiedAs } from './notified';
import type { OpenIncident } from './open-incident';
import {
  type ComparisonContext,
  compareWithNotified,
  type PendingNotification,
} from './pending-notification';
import { finalStop } from './ringing';
import { Routing } from './routing';

/**
 * Incidents per message to a program. PagerDuty accepts 120 events a minute, and each incident may
 * need two.
 */
export const PART_MAX = 50;

/** How long a recovery that cannot be sent is owed. Matches the retention of queued messages. */
export const OWED_MS_MAX = 7 * 86_400_000;

type Suppressions = Pick<ComparisonContext, 'holdOf' | 'silenceOf'>;

/** Finds pending notifications and sends them when due. */
export class Notifier {
  readonly #queues = new Map<string, ChannelQueue>();
  /** The last notifications of channels that were just disabled, by channel ID. */
  readonly #stops = new Map<string, PendingNotification[]>();
  #settings: AlertSettings;
  readonly #behind: NotificationDraft['behind'];
  routing: Routing;

  constructor(
    settings: AlertSettings,
    channels: readonly NotifiedChannel[],
    behind: NotificationDraft['behind'],
  ) {
    this.#behind = behind;
    this.#settings = settings;
    this.routing = new Routing(settings);
    for (const { channelId, sentMs } of channels) {
      this.#queues.set(channelId, new ChannelQueue(channelId, sentMs));
    }
  }

  configure(settings: AlertSettings): void {
    this.#settings = settings;
    this.routing = new Routing(settings);
  }

  /** Updates the active routes. A change makes evaluated incidents due again. */
  refresh(nowMs: number): void {
    this.routing.refresh(nowMs);
  }

  /** @returns when to re-evaluate if nothing else changes */
  evaluate(incident: OpenIncident, suppressions: Suppressions, nowMs: number): number {
    const { pending, nextMs } = compareWithNotified(incident, {
      routing: this.routing,
      ...suppressions,
      nowMs,
    });
    for (const channelId of pending.keys()) {
      if (!this.#queues.has(channelId)) this.#queues.set(channelId, new ChannelQueue(channelId));
    }
    for (const [channelId, queue] of this.#queues) queue.put(incident.id, pending.get(channelId));
    for (const channelId of this.#settings.pausedChannelIds ?? []) {
      const stop = finalStop(incident, channelId);
      if (stop === undefined) continue;
      if (!this.#stops.has(channelId)) this.#stops.set(channelId, []);
      this.#stops.get(channelId)?.push(stop);
    }
    return Math.min(nextMs, this.routing.nextMs);
  }

  /** Sends due notifications in one batch per channel, then re-evaluates their incidents. */
  sendDue(suppressions: Suppressions, nodesDown: number, effects: EffectsDraft): void {
    const { nowMs } = effects;
    const notified = new Set<OpenIncident>();
    const common = { nowMs, settings: this.#settings, nodesDown, behind: this.#behind };
    this.#sendStops(common, effects);
    for (const [queue, terms] of this.#open()) {
      const { channelId } = queue;
      const pending = queue.take(nowMs, terms);
      if (pending.length === 0) continue;
      for (const one of pending) {
        record(one, channelId, nowMs);
        notified.add(one.incident);
      }
      const draft = { ...common, channelId, notes: queue.send(nowMs, pending, terms) };
      for (const part of terms.receivesAllIncidents ? chunked(pending, PART_MAX) : [pending]) {
        effects.send(channelId, writeMessage(part, draft));
      }
    }
    for (const queue of this.#queues.values()) effects.writeChannel(queue);
    for (const incident of notified) {
      incident.dueMs = Math.min(incident.dueMs, this.evaluate(incident, suppressions, nowMs));
    }
  }

  #sendStops(draft: Omit<NotificationDraft, 'channelId' | 'notes'>, effects: EffectsDraft): void {
    for (const [channelId, stops] of this.#stops) {
      for (const one of stops) record(one, channelId, draft.nowMs);
      for (const part of chunked(stops, PART_MAX))
        effects.send(channelId, writeMessage(part, { ...draft, channelId, notes: [] }));
    }
    this.#stops.clear();
  }

  /** Whether a channel still awaits a recovery. Disabled channels count for one week. */
  hasPendingRecovery({ ledgers, closedMs }: OpenIncident, nowMs: number): boolean {
    const { pausedChannelIds = [] } = this.#settings;
    const isRecent = closedMs !== null && nowMs - closedMs < OWED_MS_MAX;
    return [...ledgers.values()].some(({ channelId, open }) => {
      if (open === 0) return false;
      const isPaused = isRecent && pausedChannelIds.includes(channelId);
      return isPaused || this.routing.termsOf(channelId) !== undefined;
    });
  }

  forget(incident: OpenIncident): void {
    for (const queue of this.#queues.values()) queue.put(incident.id, undefined);
  }

  /** When a channel's next notification is due; undefined if it is up to date. */
  dueMsOf(channelId: string, incidentId: string): DueTimes | undefined {
    const terms = this.routing.termsOf(channelId);
    return terms && this.#queues.get(channelId)?.dueMsOf(incidentId, terms);
  }

  nextMs(nowMs: number): number {
    const due = this.#open().map(([queue, terms]) => queue.nextMs(nowMs, terms));
    return Math.min(Number.POSITIVE_INFINITY, ...due);
  }

  /** Adjusts timestamps after a backward clock step. */
  shift(byMs: number): void {
    for (const queue of this.#queues.values()) queue.shift(byMs);
  }

  #open(): readonly (readonly [ChannelQueue, DeliveryTerms])[] {
    return [...this.#queues.values()].flatMap((queue) => {
      const terms = this.routing.termsOf(queue.channelId);
      return terms === undefined ? [] : [[queue, terms] as const];
    });
  }
}

/** Records a notification in the channel's log. */
function record(
  { incident, changes, ringing }: PendingNotification,
  channelId: string,
  nowMs: number,
): void {
  const ledger = incident.notificationLogOf(channelId);
  for (const { subject } of changes) {
    ledger.record(subject.condition.key, notifiedAs(subject.condition, nowMs));
  }
  for (const [key, isRinging] of ringing?.subjects ?? []) {
    const notified = ledger.openOf(key);
    if (notified !== undefined) ledger.record(key, { ...notified, isRinging });
  }
  ledger.messages += 1;
  ledger.previousMs = ledger.lastMs;
  ledger.lastMs = nowMs;
  ledger.takenBy = ledger.open === 0 ? null : (incident.ack?.by ?? null);
  ledger.isChanged = true;
  if (changes.length > 0) incident.pendingMs.delete(channelId);
}
