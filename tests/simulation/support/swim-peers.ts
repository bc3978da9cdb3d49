import type { MetadataBroadcast } from '@/agent/cluster/gossip/broadcast';
import type { Cancel } from '@/common/base/clock';
import type { Random } from '@/common/base/random';

/** A plain SWIM member's view of a peer. */
export interface Peer {
  broadcast: MetadataBroadcast;
  state: 'alive' | 'suspect' | 'dead';
  changedMs: number;
  /** Key of the latest broadcast about it, which the next one replaces. */
  toldAs: string;
  /** Cancels its suspicion timer. */
  spare: Cancel;
}

/** How long a dead member still receives gossip, so that it can refute. */
const GOSSIP_TO_THE_DEAD_MS = 30_000;

/** All peers and the probe order: each once per round, shuffled (SWIM §4.3). */
export class SwimPeers {
  readonly #peers: Peer[];
  readonly #byId: ReadonlyMap<string, Peer>;
  readonly #random: Random;
  #round: Peer[] = [];

  constructor(others: readonly MetadataBroadcast[], random: Random) {
    const spare = () => undefined;
    const untold = { changedMs: 0, toldAs: '', spare };
    this.#peers = others.map((broadcast) => ({ broadcast, state: 'alive', ...untold }));
    this.#byId = new Map(this.#peers.map((peer) => [peer.broadcast.metadata.id, peer]));
    this.#random = random;
  }

  get(id: string): Peer | undefined {
    return this.#byId.get(id);
  }

  all(): readonly Peer[] {
    return this.#peers;
  }

  nextToProbe(): Peer | undefined {
    for (let tries = 0; tries < this.#peers.length; tries++) {
      if (this.#round.length === 0) this.#round = [...this.#peers];
      const chosen = Math.floor(this.#random.next() * this.#round.length);
      const [peer] = this.#round.splice(chosen, 1);
      if (peer !== undefined && peer.state !== 'dead') return peer;
    }
    return undefined;
  }

  /** Peers for an indirect ping of `target`. */
  helpers(count: number, target?: Peer): Peer[] {
    return this.#pick(count, (peer) => peer !== target && peer.state === 'alive');
  }

  /** Peers to gossip to. */
  listeners(count: number, nowMs: number): Peer[] {
    const isLost = ({ changedMs, state }: Peer) =>
      state === 'dead' && nowMs - changedMs > GOSSIP_TO_THE_DEAD_MS;
    return this.#pick(count, (peer) => !isLost(peer));
  }

  #pick(count: number, isWanted: (peer: Peer) => boolean): Peer[] {
    const picked = new Set<Peer>();
    for (let tries = 0; tries < 4 * count && picked.size < count; tries++) {
      const peer = this.#peers[Math.floor(this.#random.next() * this.#peers.length)];
      if (peer !== undefined && isWanted(peer)) picked.add(peer);
    }
    return [...picked];
  }
}
