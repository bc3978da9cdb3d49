import type { AlertMessage } from '../alert-message';
import type { Incident } from './incident';
import type { NotifiedChannel, NotifiedIncident } from './notified';

/**
 * What came of a moment, to be written in one transaction. When that fails, a new engine from what was
 * saved before comes to the same messages, under the same ids.
 */
export interface AlertEffects {
  /** To be delivered. `related` is empty: who knows what was changed fills it in. */
  readonly messages: readonly OutgoingMessage[];
  /** Those that changed, whole; they replace what is stored under their id. */
  readonly incidents: readonly Incident[];
  /** Those that changed, whole, by channel and incident. */
  readonly told: readonly NotifiedIncident[];
  /** Those that changed, whole. */
  readonly channels: readonly NotifiedChannel[];
  readonly history: readonly IncidentLine[];
  /** Silences that are over because all that they held back is well. */
  readonly endedSilenceIds: readonly string[];
}

export interface OutgoingMessage {
  readonly channelId: string;
  readonly message: AlertMessage;
}

/** What happened to an incident, for its page. */
export interface IncidentLine {
  readonly incidentId: string;
  readonly atMs: number;
  readonly kind: 'opened' | 'changed' | 'told' | 'acknowledged' | 'released' | 'closed';
  /** For people; of `told`, the title that went out. */
  readonly text: string;
  /** The notified channel; null for other events. */
  readonly channelId: string | null;
}

/**
 * The engine's persistent state. A restored engine must be given the status of all subjects,
 * including OK ones, and must forget those that no longer exist.
 */
export interface SavedAlerts {
  /** The highest number that an incident ever had; 0 for none. */
  readonly lastNumber: number;
  /** Those that are not settled. */
  readonly incidents: readonly Incident[];
  /** Of those incidents. */
  readonly told: readonly NotifiedIncident[];
  readonly channels: readonly NotifiedChannel[];
  /** Those that ended because all was well, as far as the silences themselves do not say so. */
  readonly endedSilenceIds: readonly string[];
}
