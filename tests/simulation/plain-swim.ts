import { type GossipConfig, LAN } from '@/agent/cluster/gossip/config';

/** LAN settings without the Lifeguard extensions or our own. */
export const PLAIN_SWIM: GossipConfig = {
  ...LAN,
  helperRounds: 1,
  awarenessMax: 0,
  confirmationsExpected: 0,
  witnessesExpected: 0,
  hasBuddy: false,
  graceMs: 0,
};
