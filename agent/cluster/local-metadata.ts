import type { ResolvedGossipSettings } from '@/agent/config/gossip-settings';
import type { CheckCounts } from '@/common/base/check-counts';
import type { NotifierState } from '@/common/fleet/member';
import type { AnnouncedService } from '@/common/fleet/service-members';
import type { MetadataFacts } from './gossip/gossip-deps';
import { relayFacts } from './gossip/relay-election';

/** The local facts that member metadata contains. */
export interface LocalMetadata {
  /** The display name. */
  readonly name: string;
  readonly hostname: string;
  readonly groups: readonly string[];
  /** Ids of the roles that apply. */
  readonly roles: readonly string[];
  readonly services?: readonly AnnouncedService[];
  readonly checks: CheckCounts;
  readonly teller: NotifierState;
  readonly reachesServer: boolean;
  readonly agentVersion: string;
}

const NAME_LENGTH_MAX = 128;
const HOSTNAME_LENGTH_MAX = 255;

export interface LocalPlacement {
  readonly zone: string;
  readonly addresses: readonly string[];
  readonly relay: ResolvedGossipSettings['relay'];
  /** Elected as a relay, in the absence of configured ones. */
  readonly isElected: boolean;
}

/** The metadata fields that come from outside the gossip protocol. */
export function metadataFacts(
  own: LocalMetadata,
  { zone, addresses, relay, isElected }: LocalPlacement,
): MetadataFacts {
  return {
    name: own.name.slice(0, NAME_LENGTH_MAX),
    hostname: own.hostname.slice(0, HOSTNAME_LENGTH_MAX),
    addresses: [...addresses],
    zone,
    groups: [...own.groups],
    ...relayFacts(relay, isElected),
    roles: [...own.roles],
    checks: own.checks,
    teller: own.teller,
    reachesServer: own.reachesServer,
    agentVersion: own.agentVersion,
    ...(own.services && { services: [...own.services] }),
  };
}
