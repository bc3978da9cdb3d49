import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { gossipAddress, memberId, zoneName } from '@/common/fleet/member';
import { RAFT_VOTERS_MIN } from '@/common/fleet/raft-status';
import { bytes } from './session';

export const PEERS_MAX = 16;
export const REVOKED_MAX = 512;
export const ZONES_MAX = 1_024;
const RINGS_MAX = 256;
/** Per zone. */
export const KEYS_MAX = 8;
const STORED_KEYS_MAX = RINGS_MAX * KEYS_MAX;
export const MODULE_ERROR_LENGTH_MAX = 512;
/** The first protocol version in which agents report `modulesApplied`. */
export const ZONE_MODULES_PROTOCOL = 12;
/** The first protocol version with `isZoneFixed`. */
export const FIXED_ZONE_PROTOCOL = 15;

/** An agent's gossip details, sent before it receives its zone configuration. */
export const gossipSelf = z.strictObject({
  /** Whether it may act as a relay, which requires the child zones' keys. */
  mayRelay: z.boolean(),
  /** Gossip addresses for peer discovery; empty if gossip is disabled. */
  addresses: z.array(gossipAddress).max(4),
  /** A standalone agent, which sends fallback notifications only for itself. */
  isLone: z.boolean().exactOptional(),
});

export type GossipSelf = z.infer<typeof gossipSelf>;

const ringKey = z.strictObject({
  bytes: bytes(32),
  /** `accept`: decrypt only; `use`: also encrypt. */
  state: z.enum(['accept', 'use']),
});

export type RingKey = z.infer<typeof ringKey>;

/** The oldest other nodes of an agent's zone, which are the most likely to have its data. */
export const zoneNodes = z
  .array(z.object({ id: z.string(), name: z.string(), isStale: z.boolean() }))
  .max(PEERS_MAX);

export type ZoneNodes = z.infer<typeof zoneNodes>;

/** The nodes that were revoked or removed lately. */
export const revokedIds = z.array(memberId).max(REVOKED_MAX);

/** A zone's switches. A host's own `dns.enabled` or `raft.enabled` takes precedence. */
export const zoneModules = z.strictObject({
  dns: z.boolean(),
  raft: z.boolean(),
  /** The first voters, sent to the node that must create the zone's Raft cluster. Never stored. */
  raftFounders: z.array(memberId).max(RAFT_VOTERS_MIN).exactOptional(),
});

export type ZoneModules = z.infer<typeof zoneModules>;

/** An agent's zone configuration. It contains secret keys. */
export const zoneConfig = z.strictObject({
  /** The agent's zone. */
  zone: zoneName,
  /** The visible zones: its own, its descendants and its ancestors. */
  zones: z.array(z.strictObject({ name: zoneName, parent: zoneName.nullable() })).max(ZONES_MAX),
  /** Keys for its zone and, if it may relay, for direct child zones. */
  rings: z
    .array(z.strictObject({ zone: zoneName, keys: z.array(ringKey).min(1).max(KEYS_MAX) }))
    .max(RINGS_MAX),
  /** Seed peers. */
  peers: z.array(z.strictObject({ id: memberId, address: gossipAddress })).max(PEERS_MAX),
  /** Only for agents with the capability `zone-nodes`. */
  nodes: zoneNodes.exactOptional(),
  /** Only for agents with the capability `zone-modules`, and only if a switch is on. */
  modules: zoneModules.exactOptional(),
  /** Only for agents with the capability `enrolled-members`. */
  revoked: revokedIds.exactOptional(),
});

export type ZoneConfig = z.infer<typeof zoneConfig>;

const moduleApplied = z.strictObject({
  state: z.enum(['off', 'starting', 'running', 'error']),
  /** The host's own configuration decides, not the zone's switch. */
  isHostSetting: z.boolean(),
  /** Empty without an error. A running Raft module reports why it cannot create the cluster. */
  error: machineText(MODULE_ERROR_LENGTH_MAX),
});

export type ModuleApplied = z.infer<typeof moduleApplied>;

/** What an agent runs of the parts that a zone can switch on. */
const modulesApplied = z.strictObject({
  /** The zone that it gossips in, which its local configuration may set. */
  zone: zoneName,
  /** Its local configuration sets that zone. */
  isZoneFixed: z.literal(true).exactOptional(),
  /** `running` only with a zone key. */
  gossip: moduleApplied,
  dns: moduleApplied,
  raft: moduleApplied,
  /** The zones of which it has a Raft log, even while Raft is off. */
  raftZones: z.array(zoneName).max(ZONES_MAX),
});

export type ModulesApplied = z.infer<typeof modulesApplied>;

/** An agent's applied configuration and gossip details, reported on change. */
export const zonesApplied = z.strictObject({
  /** Keys stored on disk, each as `zone key-id state`. */
  held: z.array(z.string().max(128)).max(STORED_KEYS_MAX),
  self: gossipSelf,
  modules: modulesApplied.exactOptional(),
});

export type ZonesApplied = z.infer<typeof zonesApplied>;

/** One line of `zonesApplied`. @param id eight hexadecimal digits */
export function formatStoredKey(zone: string, id: string, state: RingKey['state']): string {
  return `${zone} ${id} ${state}`;
}
