import type { Condition, Severity } from '../alert';

/** What a channel knows about an incident. Only differences from this are sent. */
export interface NotifiedIncident {
  readonly channelId: string;
  readonly incidentId: string;
  /** Number of notifications sent. */
  readonly messages: number;
  readonly lastMs: number;
  /** Who had acknowledged the incident as of the last notification; null if unacknowledged. */
  readonly takenBy: string | null;
  /** By subject key; `ok` after the recovery was sent. */
  readonly subjects: Readonly<Record<string, NotifiedSubject>>;
}

export interface NotifiedSubject {
  readonly severity: Severity | 'ok';
  readonly isFlapping: boolean;
  readonly isMissing?: boolean;
  readonly variant?: string;
}

export function notifiedAs(condition: Condition): NotifiedSubject {
  const { severity, isFlapping, isMissing, variant } = condition;
  return { severity, isFlapping, ...(isMissing && { isMissing }), ...(variant && { variant }) };
}

/** A channel's recent sends, for rate limiting. */
export interface NotifiedChannel {
  readonly channelId: string;
  /** Send times in the last hour, oldest first. */
  readonly sentMs: readonly number[];
}
