import type { Clock } from '@/common/clock';
import { PEERS_MAX, type ZoneOrders } from '@/common/protocol/zone-orders';
import type { Sql } from '../db/database';
import { SharedRead } from '../db/shared-read';
import { type Gossiper, listGossipers } from './peer-store';

/** Of the peers, those of the zone above: enough to reach its relays by. */
const ABOVE_MAX = 4;

/** The list goes through all nodes, and when a key changes all of them ask. Fewer than a hundred never wait. */
const REST_MS_PER_HUNDRED_NODES = 20;

interface Asker {
  readonly nodeId: string;
  readonly zone: string;
  readonly parent: string | null;
}

/** Who gossips where, for nodes that need others to begin with. */
export class PeerBook {
  readonly #clock: Clock;
  readonly #list: SharedRead<readonly Gossiper[]>;

  constructor({ database, clock }: { readonly database: Sql; readonly clock: Clock }) {
    this.#clock = clock;
    this.#list = new SharedRead({
      clock,
      read: () => listGossipers(database, clock.wallMs()),
      restMsAfter: ({ length }) => Math.floor(length / 100) * REST_MS_PER_HUNDRED_NODES,
    });
  }

  /**
   * Of its zone, and of those in the zone above that may relay: the next after it in the ring of their ids.
   * So each is named about as often as any other, and no part of a zone hears of itself alone.
   */
  async peersOf({ nodeId, zone, parent }: Asker): Promise<ZoneOrders['peers']> {
    const all = await this.#list.since(this.#clock.nowMs());
    const others = all.filter(({ id }) => id !== nodeId);
    const own = others.filter((one) => one.zone === zone);
    const above = others.filter((one) => one.zone === parent && one.mayRelay);
    const peers = [
      ...following(nodeId, own, PEERS_MAX - ABOVE_MAX),
      ...following(nodeId, above, ABOVE_MAX),
    ];
    return peers.map(({ id, address }) => ({ id, address }));
  }
}

/** @param ring in the order of their ids */
function following(nodeId: string, ring: readonly Gossiper[], count: number): Gossiper[] {
  const next = ring.findIndex(({ id }) => id > nodeId);
  const start = Math.max(0, next);
  return [...ring.slice(start, start + count), ...ring.slice(0, Math.min(start, count))].slice(
    0,
    count,
  );
}
