import type { Severity } from '../alert';

/** What a channel knows about an incident. Only differences from this are sent. */
export interface NotifiedIncident {
  readonly channelId: string;
  readonly incidentId: string;
  /** Messages about it, so far. */
  readonly messages: number;
  readonly lastMs: number;
  /** Who sees to it, as the last of them said; null for nobody. */
  readonly takenBy: string | null;
  /** By subject key; `ok` after the recovery was sent. */
  readonly subjects: Readonly<Record<string, NotifiedSubject>>;
}

export interface NotifiedSubject {
  readonly severity: Severity | 'ok';
  readonly isFlapping: boolean;
}

/** How much a channel was sent lately. */
export interface NotifiedChannel {
  readonly channelId: string;
  /** Of each message of the last hour, oldest first. */
  readonly sentMs: readonly number[];
}
