import type { MetadataBroadcast } from '@/agent/cluster/gossip/broadcast';
import type { Cancel } from '@/common/base/clock';
import type { Random } from '@/common/base/random';

/** What one member of plain SWIM holds of another. */
export interface Peer {
  news: MetadataBroadcast;
  state: 'alive' | 'suspect' | 'dead';
  changedMs: number;
  /** The last news of it that goes round, by its key: the next takes its place. */
  toldAs: string;
  /** Takes back the end of its time to refute. */
  spare: Cancel;
}

/** Still told news, so that it can object. */
const GOSSIP_TO_THE_DEAD_MS = 30_000;

/** All others, and whom to probe next: each once a round, in an order that chance makes (SWIM §4.3). */
export class SwimPeers {
  readonly #peers: Peer[];
  readonly #byId: ReadonlyMap<string, Peer>;
  readonly #random: Random;
  #round: Peer[] = [];

  constructor(others: readonly MetadataBroadcast[], random: Random) {
    const spare = () => undefined;
    const untold = { changedMs: 0, toldAs: '', spare };
    this.#peers = others.map((news) => ({ news, state: 'alive', ...untold }));
    this.#byId = new Map(this.#peers.map((peer) => [peer.news.card.id, peer]));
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

  /** Whom to ask for a ping of `target`. */
  helpers(count: number, target?: Peer): Peer[] {
    return this.#pick(count, (peer) => peer !== target && peer.state === 'alive');
  }

  /** Whom to tell news. */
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
