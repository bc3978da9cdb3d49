import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { ZoneTree } from '@/common/fleet/zone-tree';
import type { Capability } from '@/common/protocol/capabilities';
import type { EnrolledList } from '@/common/protocol/enrolled-members';
import type {
  GossipSelf,
  ZoneConfig,
  ZoneModules,
  ZonesApplied,
} from '@/common/protocol/zone-config';
import type { Database } from '@/server/db/database';
import type { Bus } from '@/server/platform/live/bus';
import { EnrolledMemberFeed } from '../groups/enrolled-member-feed';
import { issuedKey, recordIssued } from './issued-key-store';
import { PeerRegistry } from './peer-registry';
import { saveApplied, saveSelf } from './peer-store';
import type { ZoneKeys } from './zone-keys';
import type { ZoneProgress } from './zone-progress';
import { listKeys, listZones, type StoredZone } from './zone-store';

export interface AgentZonesDeps {
  readonly database: Database;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  readonly keys: ZoneKeys;
  readonly progress: ZoneProgress;
}

/** The zone side of agent sessions. */
export interface AgentZones {
  /** Streams a node's zone configuration until `signal` aborts. */
  follow(nodeId: string, self: GossipSelf, signal: AbortSignal): AsyncIterable<ZoneConfig>;
  /** Streams the enrolled members of a group until `signal` aborts. */
  followMembers(group: string, signal: AbortSignal): AsyncIterable<EnrolledList>;
  /** Records the configuration that the node has applied. */
  confirm(nodeId: string, applied: ZonesApplied): Promise<void>;
}

const HELD = /^[a-z0-9][a-z0-9_.:-]{0,63} [0-9a-f]{8} (accept|use)$/;
const ZONES_MAX = 1_024;
const RINGS_MAX = 256;

export function createAgentZones(deps: AgentZonesDeps): AgentZones {
  const { database, bus, clock, log, progress } = deps;
  const registry = new PeerRegistry(deps);
  const members = new EnrolledMemberFeed(deps);

  /**
   * Returns nothing for a revoked or removed node, whose session may briefly persist, or if this
   * server lacks the keys; the node's configuration then stays valid. Authorisation is checked
   * after reading the keys, or a node revoked meanwhile could get the key created to exclude it.
   */
  async function configOf(nodeId: string): Promise<ZoneConfig | undefined> {
    const node = await database.prisma.node.findFirst({
      where: { id: nodeId, admission: 'active' },
      select: { zone: true, mayRelay: true, capabilities: true },
    });
    if (node === null) return undefined;
    const zone = node.zone || DEFAULT_ZONE;
    try {
      const { config, keys } = await compose(deps, registry, { nodeId, ...node, zone });
      return (await recordIssued(database, { nodeId, zone, keys })) ? config : undefined;
    } catch (error) {
      if (!AppError.is(error) || error.code === 'BUSY') throw error;
      log.error('failed to issue zone keys', { nodeId, reason: messageOf(error) });
      return undefined;
    }
  }

  return {
    async *follow(nodeId, self, signal) {
      using changes = bus.follow(['zones', 'resync'], signal, undefined, nodeId);
      if (await saveSelf(database, nodeId, self)) {
        bus.publish({ kind: 'alerts', what: 'tellers', id: '' });
      }
      const first = await configOf(nodeId);
      if (first !== undefined) yield first;
      for await (const _ of changes) {
        const next = await configOf(nodeId);
        if (next !== undefined) yield next;
      }
    },

    followMembers: (group, signal) => members.follow(group, signal),

    async confirm(nodeId, reported) {
      const { held } = reported;
      const wrong = held.find((line) => !HELD.test(line));
      if (wrong !== undefined) {
        throw new AppError('INVALID', `${JSON.stringify(wrong)} is not a valid zone key ID.`);
      }
      const applied = { ...reported, nodeId, nowMs: clock.wallMs() };
      if (await saveApplied(database, applied)) bus.publish({ kind: 'zones', nodeId: '' });
      if (held.length > 0) await progress.look();
    },
  };
}

interface Asker {
  readonly nodeId: string;
  readonly zone: string;
  readonly mayRelay: boolean;
  readonly capabilities: unknown;
}

/** @returns the configuration and its key names, in `issuedKey` format */
async function compose(
  deps: AgentZonesDeps,
  registry: PeerRegistry,
  asker: Asker,
): Promise<{ readonly config: ZoneConfig; readonly keys: readonly string[] }> {
  const { database } = deps;
  const [zones, allKeys] = await Promise.all([listZones(database), listKeys(database)]);
  const tree = new ZoneTree(zones);
  const { zone } = asker;
  const isGossiping = (name: string) => zones.some((one) => one.name === name && one.hasGossip);
  const visible = [zone, ...(asker.mayRelay ? tree.childrenOf(zone) : [])]
    .filter(isGossiping)
    .slice(0, RINGS_MAX);
  const rings = visible.map((name) => {
    const own = allKeys.filter((key) => key.zone === name);
    return { zone: name, keys: [...deps.keys.ringOf(own)] };
  });
  const parent = tree.parentOf(zone);
  const { peers, nodes } = isGossiping(zone)
    ? await registry.peersOf({ ...asker, parent })
    : { peers: [], nodes: [] };
  const accepts = (capability: Capability): boolean =>
    Array.isArray(asker.capabilities) && asker.capabilities.includes(capability);
  const modules = modulesOf(
    zones.find(({ name }) => name === zone),
    asker.nodeId,
  );
  const revoked = accepts('enrolled-members') ? await registry.revokedIds() : [];
  const config = {
    zone,
    zones: placesOf(tree, zones, zone),
    rings: rings.filter(({ keys }) => keys.length > 0),
    peers,
    ...(accepts('zone-nodes') && nodes.length > 0 && { nodes }),
    ...(accepts('zone-modules') && modules && { modules }),
    ...(revoked.length > 0 && { revoked }),
  };
  return { config, keys: allKeys.filter((key) => visible.includes(key.zone)).map(issuedKey) };
}

function modulesOf(zone: StoredZone | undefined, nodeId: string): ZoneModules | undefined {
  if (zone === undefined || !(zone.hasDns || zone.hasRaft)) return undefined;
  const { hasDns: dns, hasRaft: raft, raftFounders } = zone;
  return { dns, raft, ...(raftFounders[0] === nodeId && { raftFounders: [...raftFounders] }) };
}

/** A node's zone may have no database row. */
function placesOf(tree: ZoneTree, zones: readonly StoredZone[], zone: string) {
  const places = zones.some(({ name }) => name === zone)
    ? tree.seenFrom(zone)
    : [{ name: zone, parent: null }];
  return places.slice(0, ZONES_MAX);
}
