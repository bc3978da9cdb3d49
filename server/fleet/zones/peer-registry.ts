import type { Clock } from '@/common/base/clock';
import { PEERS_MAX, type ZoneConfig } from '@/common/protocol/zone-config';
import type { Sql } from '@/server/db/database';
import { SharedRead } from '@/server/db/shared-read';
import { listRevokedIds } from '../nodes/revoked-node-store';
import { type Gossiper, listGossipers } from './peer-store';

/** Maximum peers from the parent zone; enough to reach its relays. */
const ABOVE_MAX = 4;

/**
 * The read scans all nodes, and all request it on a key change. Fleets under 100 nodes never wait.
 */
const REST_MS_PER_HUNDRED_NODES = 20;

interface Asker {
  readonly nodeId: string;
  readonly zone: string;
  readonly parent: string | null;
}

/** A zone's members, sorted by ID. */
interface Rings {
  readonly all: Gossiper[];
  readonly relays: Gossiper[];
  /** Includes stale nodes. */
  readonly oldest: Gossiper[];
}

/** Provides gossip seed peers, and the nodes that are no longer peers. */
export class PeerRegistry {
  readonly #clock: Clock;
  readonly #list: SharedRead<{ readonly count: number; readonly zones: Map<string, Rings> }>;
  readonly #revoked: SharedRead<string[]>;

  constructor({ database, clock }: { readonly database: Sql; readonly clock: Clock }) {
    this.#clock = clock;
    this.#list = new SharedRead({
      clock,
      read: async () => {
        const gossipers = await listGossipers(database, clock.wallMs());
        return { count: gossipers.length, zones: ringsOf(gossipers) };
      },
      restMsAfter: ({ count }) => Math.floor(count / 100) * REST_MS_PER_HUNDRED_NODES,
    });
    this.#revoked = new SharedRead({
      clock,
      read: () => listRevokedIds(database, clock.wallMs()),
      restMsAfter: () => 0,
    });
  }

  revokedIds(): Promise<string[]> {
    return this.#revoked.since(this.#clock.nowMs());
  }

  /**
   * The node's successors in the ID ring of its zone and of the parent zone's relay candidates.
   * This spreads load and keeps the zone connected.
   */
  async peersOf({
    nodeId,
    zone,
    parent,
  }: Asker): Promise<Required<Pick<ZoneConfig, 'peers' | 'nodes'>>> {
    const { zones } = await this.#list.since(this.#clock.nowMs());
    const above = parent === null ? undefined : zones.get(parent);
    const peers = [
      ...following(nodeId, zones.get(zone)?.all ?? [], PEERS_MAX - ABOVE_MAX),
      ...following(nodeId, above?.relays ?? [], ABOVE_MAX),
    ];
    const others = (zones.get(zone)?.oldest ?? []).filter(({ id }) => id !== nodeId);
    return {
      peers: peers.map(({ id, address }) => ({ id, address })),
      nodes: others.map(({ id, name, isStale }) => ({ id, name, isStale })),
    };
  }
}

function ringsOf(gossipers: readonly Gossiper[]): Map<string, Rings> {
  const zones = new Map<string, Rings>();
  for (const gossiper of gossipers) {
    const rings = zones.get(gossiper.zone) ?? { all: [], relays: [], oldest: [] };
    zones.set(gossiper.zone, rings);
    if (gossiper.rank <= PEERS_MAX) rings.oldest.push(gossiper);
    if (gossiper.isStale) continue;
    rings.all.push(gossiper);
    if (gossiper.mayRelay) rings.relays.push(gossiper);
  }
  return zones;
}

/** Uses binary search, because all callers of a shared read run in one event loop turn. */
function following(nodeId: string, ring: readonly Gossiper[], count: number): Gossiper[] {
  let [start, end] = [0, ring.length];
  while (start < end) {
    const middle = (start + end) >>> 1;
    if ((ring[middle]?.id ?? '') > nodeId) end = middle;
    else start = middle + 1;
  }
  const next = [...ring.slice(start, start + count), ...ring.slice(0, Math.min(start, count))];
  return next.filter(({ id }) => id !== nodeId).slice(0, count);
}
