import type { Severity } from '../alert';

/** What one channel was told of one incident. Nothing goes out but the difference to this. */
export interface NotifiedIncident {
  readonly channelId: string;
  readonly incidentId: string;
  /** Messages about it, so far. */
  readonly messages: number;
  readonly lastMs: number;
  /** Who sees to it, as the last of them said; null for nobody. */
  readonly takenBy: string | null;
  /** By the key of the subject; `ok` once its end was told. */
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
