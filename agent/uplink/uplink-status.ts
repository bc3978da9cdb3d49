import type { CoveredAlert } from '@/common/alerting/engine/alert-settings';
/** Server connection status, for `opsbro agent info` and the log. */
export interface UplinkStatus {
  readonly serverUrl: string | null;
  readonly state: 'off' | 'connecting' | 'connected' | 'refused' | 'waiting';
  /** The last server or network error while disconnected; otherwise empty. */
  readonly reason: string;
  readonly sinceMs: number;
  /** The relay's name; null if the connection is direct or down. */
  readonly through: string | null;
  readonly outbox: {
    readonly reports: number;
    readonly bytes: number;
    readonly oldestMs: number | null;
    /** Samples dropped because the outbox was full or they were too old. */
    readonly droppedSamples: number;
  };
  readonly desiredRevision: number;
  /** The local clock minus the server's at the last session; null before the first. */
  readonly clockSkewMs: number | null;
  /** Present while no report is accepted, even if the agent is connected. */
  readonly rejection?: Rejection;
}

export interface Rejection {
  readonly text: string;
  /** One of `REJECTION_CODES`, or empty. */
  readonly code: string;
  /** The server itself rejected the reports, so it is running. */
  readonly hasResponded: boolean;
  /** A problem that the server's notification of its own failure has already reported. */
  readonly covered?: CoveredAlert;
}

/** The prefix of `reason` while the node awaits manual approval. */
export const FOR_APPROVAL = 'Waiting for approval';

/**
 * Whether the status is final without user action: accepted, rejected, awaiting approval, or no
 * server configured.
 */
export function isStatusFinal({ state, reason }: Pick<UplinkStatus, 'state' | 'reason'>): boolean {
  return state === 'waiting' ? reason.startsWith(FOR_APPROVAL) : state !== 'connecting';
}
