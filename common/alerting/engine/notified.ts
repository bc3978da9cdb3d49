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
}

export function notifiedAs({ severity, isFlapping, isMissing }: Condition): NotifiedSubject {
  return { severity, isFlapping, ...(isMissing && { isMissing }) };
}

/** A channel's recent sends, for rate limiting. */
export interface NotifiedChannel {
  readonly channelId: string;
  /** Send times in the last hour, oldest first. */
  readonly sentMs: readonly number[];
}
