import type {
  AlertEffects,
  OutgoingMessage,
  SavedAlerts,
} from '@/common/alerting/engine/alert-effects';
import type { Incident } from '@/common/alerting/engine/incident';
import type { NotifiedChannel, NotifiedIncident } from '@/common/alerting/engine/notified';

/** The alert state that a server would store in its database. */
export class AlertStore {
  readonly #incidents = new Map<string, Incident>();
  readonly #told = new Map<string, NotifiedIncident>();
  readonly #channels = new Map<string, NotifiedChannel>();
  readonly #messageIds = new Set<string>();
  readonly #endedSilenceIds: string[] = [];

  get open(): readonly Incident[] {
    return [...this.#incidents.values()].filter(({ isSettled }) => !isSettled);
  }

  /** @returns the outgoing messages, deduplicated by ID */
  write(effects: AlertEffects): readonly OutgoingMessage[] {
    for (const incident of effects.incidents) this.#incidents.set(incident.id, incident);
    for (const told of effects.told) this.#told.set(`${told.channelId} ${told.incidentId}`, told);
    for (const channel of effects.channels) this.#channels.set(channel.channelId, channel);
    this.#endedSilenceIds.push(...effects.endedSilenceIds);
    return effects.messages.filter(({ channelId, message }) => {
      const id = `${channelId} ${message.id}`;
      const isNew = !this.#messageIds.has(id);
      this.#messageIds.add(id);
      return isNew;
    });
  }

  /** The state as loaded from disk. */
  load(): SavedAlerts {
    const incidents = this.open;
    const ids = new Set(incidents.map(({ id }) => id));
    const saved: SavedAlerts = {
      lastNumber: Math.max(0, ...[...this.#incidents.keys()].map(Number)),
      incidents,
      told: [...this.#told.values()].filter(({ incidentId }) => ids.has(incidentId)),
      channels: [...this.#channels.values()],
      endedSilenceIds: this.#endedSilenceIds,
    };
    return JSON.parse(JSON.stringify(saved));
  }
}
