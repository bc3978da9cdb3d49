import type { AlertMessage } from '../alert-message';
import type { AlertEffects, IncidentLine, OutgoingMessage } from './alert-effects';
import type { AlertFleet } from './alert-settings';
import type { ChannelQueue } from './channel-queue';
import type { Incident } from './incident';
import { takeHistory } from './incident-history';
import type { NotifiedChannel, NotifiedIncident } from './notified';
import type { OpenIncident } from './open-incident';

/** Collects the effects of one engine step. */
export class EffectsDraft {
  readonly nowMs: number;
  readonly #relays: AlertFleet['relays'];
  readonly #messages: OutgoingMessage[] = [];
  readonly #incidents: Incident[] = [];
  readonly #notified: NotifiedIncident[] = [];
  readonly #channels: NotifiedChannel[] = [];
  readonly #history: IncidentLine[] = [];
  readonly #endedSilenceIds: string[] = [];

  constructor(nowMs: number, relays: AlertFleet['relays']) {
    this.nowMs = nowMs;
    this.#relays = relays;
  }

  send(channelId: string, message: AlertMessage): void {
    this.#messages.push({ channelId, message });
    for (const { id, title } of message.incidents) {
      const atMs = this.nowMs;
      this.#history.push({ incidentId: id, atMs, kind: 'told', text: title, channelId });
    }
  }

  writeChannel(queue: ChannelQueue): void {
    if (queue.isChanged) this.#channels.push(queue.toNotified());
    queue.isChanged = false;
  }

  endSilence(silenceId: string): void {
    this.#endedSilenceIds.push(silenceId);
  }

  /** Records an incident's unsaved changes. */
  write(incident: OpenIncident, isSettled = false): void {
    this.#history.push(...takeHistory(incident, this.nowMs));
    for (const ledger of incident.ledgers.values()) {
      if (ledger.isChanged) this.#notified.push(ledger.toNotified(incident.id));
      ledger.isChanged = false;
    }
    if (!incident.isChanged && !isSettled) return;
    const zone = incident.subjects.values().next().value?.condition.zone ?? '';
    const relays = Object.hasOwn(this.#relays, zone) ? this.#relays[zone] : [];
    this.#incidents.push(incident.toIncident(isSettled, relays ?? []));
    incident.isChanged = false;
  }

  take(): AlertEffects {
    return {
      messages: this.#messages,
      incidents: this.#incidents,
      told: this.#notified,
      channels: this.#channels,
      history: this.#history,
      endedSilenceIds: this.#endedSilenceIds,
    };
  }
}
