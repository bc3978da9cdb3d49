/** Server connection status, for `opsbro agent info` and the log. */
export interface UplinkStatus {
  readonly serverUrl: string | null;
  readonly state: 'off' | 'connecting' | 'connected' | 'refused' | 'waiting';
  /** What the server or the network last said when it is not connected; empty otherwise. */
  readonly reason: string;
  readonly sinceMs: number;
  /** Name of the relay that passes the connection on; null for a direct one, or none. */
  readonly through: string | null;
  readonly outbox: {
    readonly reports: number;
    readonly bytes: number;
    readonly oldestMs: number | null;
    /** Samples given up because the outbox was full or they were too old. */
    readonly droppedSamples: number;
  };
  readonly desiredRevision: number;
  /** Own clock minus the server's at the last session; null before the first. */
  readonly clockSkewMs: number | null;
}

/** How its reason begins when the server knows the node and a person has to let it in. */
export const FOR_APPROVAL = 'Waiting for approval';

/**
 * Whether there is nothing to wait for but a person: the server takes this node, refuses it or has yet
 * to let it in, or there is none.
 */
export function isAnswered({ state, reason }: Pick<UplinkStatus, 'state' | 'reason'>): boolean {
  return state === 'waiting' ? reason.startsWith(FOR_APPROVAL) : state !== 'connecting';
}
