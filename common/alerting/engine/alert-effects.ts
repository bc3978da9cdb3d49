import type { AlertMessage } from '../alert-message';
import type { Incident } from './incident';
import type { NotifiedChannel, NotifiedIncident } from './notified';

/**
 * The output of one engine step, to be written in one transaction. If that fails, an engine
 * restored from the previous state produces the same messages and IDs.
 */
export interface AlertEffects {
  /** Messages to deliver. The caller fills in `related`. */
  readonly messages: readonly OutgoingMessage[];
  /** Full records of changed incidents, to upsert by ID. */
  readonly incidents: readonly Incident[];
  /** Full records of changed notification log entries, by channel and incident. */
  readonly told: readonly NotifiedIncident[];
  /** Full records of changed channels. */
  readonly channels: readonly NotifiedChannel[];
  readonly history: readonly IncidentLine[];
  /** Silences that ended because all their suppressed problems recovered. */
  readonly endedSilenceIds: readonly string[];
}

export interface OutgoingMessage {
  readonly channelId: string;
  readonly message: AlertMessage;
}

/** An entry in an incident's timeline. */
export interface IncidentLine {
  readonly incidentId: string;
  readonly atMs: number;
  readonly kind: 'opened' | 'changed' | 'told' | 'acknowledged' | 'released' | 'closed';
  /** Display text. For `told` events, the notification title. */
  readonly text: string;
  /** The notified channel; null for other events. */
  readonly channelId: string | null;
}

/**
 * The engine's persistent state. A restored engine must be given the status of all subjects,
 * including OK ones, and must forget those that no longer exist.
 */
export interface SavedAlerts {
  /** Highest incident number issued; 0 if none. */
  readonly lastNumber: number;
  /** Incidents that are not final. */
  readonly incidents: readonly Incident[];
  /** Notification log for those incidents. */
  readonly told: readonly NotifiedIncident[];
  readonly channels: readonly NotifiedChannel[];
  /** Silences ended by recovery, unless their own records already show it. */
  readonly endedSilenceIds: readonly string[];
}
