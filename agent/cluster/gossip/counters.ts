/** Why a broadcast was dropped. */
export const DROP_REASONS = [
  /** Not signed by the required signer. */
  'signature',
  /** From an unknown member. */
  'unknown',
  'zone',
  'protocol',
  /** The sender raised too many suspicions, raised them too fast, or is itself considered gone. */
  'accuser',
  /** The sender exceeded its event quota. */
  'sender',
  /** The member list is full. */
  'full',
  'expired',
] as const;
export type DropReason = (typeof DROP_REASONS)[number];

/** Diagnostic counters since gossip started. */
export interface GossipCounters {
  packetsSent: number;
  packetsReceived: number;
  streamsAsked: number;
  streamsAnswered: number;
  probes: number;
  probesFailed: number;
  newsLearned: number;
  newsStale: number;
  /** Suspicions of this member that it refuted with a higher incarnation. */
  refuted: number;
  /** Locally suspected members that refuted the suspicion. */
  suspicionsRefuted: number;
  suspicions: number;
  deaths: number;
  readonly dropped: Record<DropReason, number>;
}

export function noCounts(): GossipCounters {
  return {
    packetsSent: 0,
    packetsReceived: 0,
    streamsAsked: 0,
    streamsAnswered: 0,
    probes: 0,
    probesFailed: 0,
    newsLearned: 0,
    newsStale: 0,
    refuted: 0,
    suspicionsRefuted: 0,
    suspicions: 0,
    deaths: 0,
    dropped: {
      signature: 0,
      unknown: 0,
      zone: 0,
      protocol: 0,
      accuser: 0,
      sender: 0,
      full: 0,
      expired: 0,
    },
  };
}
