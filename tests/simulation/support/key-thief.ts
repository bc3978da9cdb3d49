import { senderIdOf } from '@/agent/cluster/gossip/codec/id-bytes';
import type { MetadataFacts } from '@/agent/cluster/gossip/gossip-deps';
import type { Broadcast } from '@/agent/cluster/gossip/message';
import { createMetadata } from '@/agent/cluster/gossip/metadata';
import type { Random } from '@/common/base/random';
import { oneOf } from './chance';
import type { SimCluster } from './sim-cluster';
import { SimKey } from './sim-keys';

const ADDRESS = '203.0.113.66:6768';
const EVERY_MS = 1_500;
const NAME = 'thief';

/** An attacker with one zone's key who tries to join other zones and evict their members. */
export class KeyThief {
  readonly #cluster: SimCluster;
  readonly #zone: string;
  readonly #names: readonly string[];
  readonly #random: Random;
  readonly #key: SimKey;
  #incarnation = 0;
  #isStopped = false;

  /** @param names of all zones */
  constructor(cluster: SimCluster, zone: string, names: readonly string[], random: Random) {
    this.#cluster = cluster;
    this.#zone = zone;
    this.#names = names;
    this.#random = random;
    this.#key = new SimKey(Math.floor(random.next() * 2 ** 31), 66);
    this.#actLater();
  }

  /**
   * Finds the attacker's metadata or claims in a zone whose key it lacks. A zone's key does allow
   * arbitrary claims to that zone about its ancestors.
   */
  successAmong(isReached: (zone: string) => boolean): string | undefined {
    const observers = this.#cluster.members.filter(({ zone }) => !isReached(zone));
    const views = observers.flatMap(({ gossip }) => gossip?.members() ?? []);
    const isOurs = (id: string) => id === this.#key.id;
    const fallen = views
      .filter(({ metadata }) => !isReached(metadata.zone))
      .find(({ accusations, metadata }) => {
        return isOurs(metadata.id) || accusations.some(({ accuser }) => isOurs(accuser));
      });
    return fallen && `${fallen.metadata.name} is ${fallen.state} in ${fallen.metadata.zone}`;
  }

  stop(): void {
    this.#isStopped = true;
  }

  #actLater(): void {
    this.#cluster.agenda.in(EVERY_MS * (0.5 + this.#random.next()), () => {
      if (this.#isStopped) return;
      this.#act();
      this.#actLater();
    });
  }

  #act(): void {
    const victim = oneOf(this.#random, this.#cluster.members);
    const target = oneOf(this.#random, this.#cluster.members);
    const { network } = this.#cluster;
    const { id } = this.#key;
    const incarnation = victim.gossip?.self.metadata.incarnation ?? 0;
    const broadcasts = [
      this.#descriptor(oneOf(this.#random, this.#names)),
      // Its own zone is exposed to the attack and detects it.
      ...(victim.zone === this.#zone ? [] : [this.#accusation(victim.id, incarnation)]),
      this.#left(victim.id, incarnation),
    ];
    const port = network.port(ADDRESS);
    const sender = { seal: senderIdOf(id), zone: this.#zone, address: ADDRESS };
    network.send(port, target.address, sender, { kind: 'broadcasts', broadcasts });
  }

  #descriptor(zone: string): Broadcast {
    this.#incarnation += 1;
    const metadata = createMetadata(factsOf(zone), this.#key.id, this.#incarnation, 1);
    const said = { kind: 'alive', metadata, lineage: this.#key.lineage } as const;
    return { ...said, signature: this.#key.sign(said) };
  }

  #accusation(subject: string, incarnation: number): Broadcast {
    const reporter = this.#key.id;
    const told = {
      subject,
      incarnation,
      accuser: reporter,
      atMs: 1,
      failure: 'judged' as const,
      helpers: [],
    };
    const said = { kind: 'accused', report: told } as const;
    return { ...said, signature: this.#key.sign(said) };
  }

  #left(id: string, incarnation: number): Broadcast {
    const by = oneOf(this.#random, ['itself', 'master'] as const);
    const said = { kind: 'left', id, incarnation, by } as const;
    return { ...said, signature: this.#key.sign(said) };
  }
}

function factsOf(zone: string): MetadataFacts {
  return {
    name: NAME,
    hostname: NAME,
    addresses: [ADDRESS],
    zone,
    groups: [],
    roles: [],
    isRelay: true,
    canRelay: true,
    reachesServer: false,
    teller: 'none',
    checks: { ok: 0, warning: 0, critical: 0, unknown: 0, pending: 0, stale: 0 },
    agentVersion: '0.1.0',
  };
}
