import type { Condition } from '@/common/alerting/alert';
import type { MessageIncident } from '@/common/alerting/alert-message';
import type { Threads } from '@/common/alerting/channels/channel-request';
import type { ChannelSettings } from '@/common/alerting/channels/channel-settings';
import type { OutgoingMessage, SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import type { AlertSettings } from '@/common/alerting/engine/alert-settings';
import type { Acknowledgement } from '@/common/alerting/silence';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { AGENT_NUMBERS } from '@/common/protocol/saved-alerts';
import type { ChannelSender } from './channel-sender';
import type { DeliveryOutcome } from './delivery-outcome';
import { NotificationLog } from './notification-log';

/** The configured notification settings of this agent. */
export interface DispatcherSettings extends AlertSettings {
  /** Channel destinations by ID. */
  readonly places: Readonly<Record<string, ChannelSettings>>;
}

export interface AlertDispatcherDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly courier: ChannelSender;
  /** Notes about the sender, added to every message. */
  readonly notes: () => readonly string[];
  /** Called when the notification log changes. */
  readonly onNotified: (notified: SavedAlerts) => void;
  /** Called around each delivery, with the log from which to resume after a crash. */
  readonly onSending?: (notified: SavedAlerts) => void;
}

/** The input of one evaluation. */
export interface ObservedConditions {
  readonly conditions: readonly Condition[];
  /** Keys of conditions that are no longer monitored. */
  readonly gone: readonly string[];
}

/**
 * Runs the alert engine without a database, and sends messages immediately.
 */
export class AlertDispatcher {
  readonly #deps: AlertDispatcherDeps;
  readonly #store: NotificationLog;
  #settings: DispatcherSettings;
  #written: string;
  #engine: AlertEngine;
  #sending: Promise<void> | undefined;
  /** Incident threads by channel, kept while this agent is the notifier. */
  readonly #threads = new Map<string, Threads>();

  /** Acknowledgements not yet passed to the engine, by incident. */
  readonly #acknowledgements = new Map<string, Acknowledgement | null>();

  constructor(deps: AlertDispatcherDeps, settings: DispatcherSettings, saved: SavedAlerts) {
    this.#deps = deps;
    this.#settings = settings;
    this.#written = JSON.stringify(settings);
    this.#store = new NotificationLog(saved);
    this.#engine = this.#newEngine();
  }

  /** Notifications delivered so far. */
  get notificationLog(): SavedAlerts {
    return this.#store.known();
  }

  /** All problems known to the engine. */
  problems(): readonly Condition[] {
    return this.#engine.problems(this.#deps.clock.wallMs()).map(({ condition }) => condition);
  }

  /** Skips evaluation while deliveries are in progress. */
  evaluate(settings: DispatcherSettings, { conditions, gone }: ObservedConditions): void {
    if (this.#sending !== undefined) return;
    const nowMs = this.#deps.clock.wallMs();
    if (this.#store.release(nowMs)) this.#engine = this.#newEngine();
    this.#configure(settings, nowMs);
    this.#engine.observe(conditions, nowMs);
    this.#engine.forget(gone, nowMs);
    for (const [id, ack] of this.#acknowledgements) this.#engine.acknowledge(id, ack, nowMs);
    this.#acknowledgements.clear();
    const { nextMs } = this.#engine;
    if (nextMs === null || nextMs > nowMs) return;
    const effects = this.#engine.advance(nowMs);
    const messages = this.#store.take(effects, nowMs);
    const { incidents, told, endedSilenceIds } = effects;
    if ([incidents, told, endedSilenceIds].every(({ length }) => length === 0)) return;
    const byChannel = [...grouped(messages, ({ channelId }) => channelId).values()];
    if (messages.length > 0) this.#deps.onSending?.(this.#store.inFlight());
    this.#sending = Promise.all(byChannel.map((own) => this.#sendAll(own))).then(() => {
      this.#sending = undefined;
      this.#deps.onNotified(this.notificationLog);
    });
  }

  /**
   * Acknowledges or releases an incident from a node, effective at the next evaluation.
   * @throws {AppError} NOT_FOUND if it is not open; FORBIDDEN if it includes other nodes
   */
  acknowledge(incidentId: string, ack: Acknowledgement | null, nodeId: string): void {
    const incident = this.notificationLog.incidents.find(({ id }) => id === incidentId);
    if (incident === undefined || incident.closedMs !== null) {
      throw new AppError('NOT_FOUND', `Open alert ${incidentId} not found.`);
    }
    const open = incident.subjects.filter(({ condition }) => condition.severity !== 'ok');
    if (open.some(({ condition }) => condition.nodeId !== nodeId)) {
      const text = `Alert ${incidentId} involves other nodes. Acknowledge it on the server once it is reachable.`;
      throw new AppError('FORBIDDEN', text);
    }
    this.#acknowledgements.set(incidentId, ack);
  }

  /** Waits for deliveries in progress. */
  async stop(): Promise<void> {
    await this.#sending;
  }

  #configure(settings: DispatcherSettings, nowMs: number): void {
    const written = JSON.stringify(settings);
    if (written === this.#written) return;
    this.#written = written;
    this.#settings = settings;
    this.#engine.configure(settings, nowMs);
  }

  #newEngine(): AlertEngine {
    const saved = this.#store.known();
    const { random } = this.#deps;
    const { first, count } = AGENT_NUMBERS;
    const newId = () => String(first + Math.floor(random.next() * count));
    return new AlertEngine({ settings: this.#settings, saved, newId });
  }

  /** Sends one channel's messages, stopping at the first that needs a retry. */
  async #sendAll(messages: readonly OutgoingMessage[]): Promise<void> {
    for (const one of messages) {
      const isSent = await this.#send(one);
      this.#deps.onSending?.(this.#store.inFlight());
      if (!isSent) return;
    }
    for (const { channelId } of messages) this.#store.reached(channelId);
  }

  /** @returns false if the message needs a retry */
  async #send({ channelId, message }: OutgoingMessage): Promise<boolean> {
    const { clock, log, notes } = this.#deps;
    const incidents = message.incidents.map(withReportedEnd);
    const notified = { ...message, incidents, notes: [...notes(), ...message.notes] };
    const outcome = await this.#deliver(channelId, notified);
    const { is, response } = outcome;
    const titles = message.incidents.map(({ title }) => title);
    const ids = message.incidents.map(({ id }) => id);
    if (is === 'refused') this.#store.rejected(channelId, ids);
    if (is === 'failed') this.#store.missed(channelId, clock.wallMs(), outcome);
    else this.#store.reachedPart(channelId, ids);
    if (is === 'delivered') log.info('notification sent', { channel: channelId, titles });
    else log.warn('notification failed', { channel: channelId, titles, is, response });
    return is !== 'failed';
  }

  /** The threads of incidents that may get further messages. */
  #current(threads: Threads): Threads {
    const ids = new Set(this.#store.known().incidents.map(({ id }) => id));
    return Object.fromEntries(Object.entries(threads).filter(([id]) => ids.has(id)));
  }

  async #deliver(channelId: string, message: OutgoingMessage['message']): Promise<DeliveryOutcome> {
    const settings = this.#settings.places[channelId];
    if (settings === undefined) return { is: 'refused', response: 'the channel was removed' };
    try {
      const threads = this.#threads.get(channelId) ?? {};
      const { mutesRecovery } = this.#settings.channels[channelId] ?? {};
      const channel = { id: channelId, settings, threads, mutesRecovery };
      const outcome = await this.#deps.courier(channel, message);
      this.#threads.set(channelId, this.#current({ ...threads, ...outcome.threads }));
      return outcome;
    } catch (error) {
      return { is: 'failed', response: messageOf(error) };
    }
  }
}

/** A recovery before this agent took over ends when its node reported it, not at the takeover. */
function withReportedEnd(incident: MessageIncident): MessageIncident {
  const { openedMs, closedMs, changes, leftOut } = incident;
  const endMs = Math.max(...changes.map(({ sinceMs }) => sinceMs));
  if (closedMs === null || leftOut > 0 || endMs <= openedMs) return incident;
  return { ...incident, closedMs: Math.min(closedMs, endMs) };
}
