import { senderIdOf } from '@/agent/cluster/gossip/codec/id-bytes';
import type { Unsigned } from '@/agent/cluster/gossip/gossip-deps';
import type { Broadcast, MemberStatus, Packet } from '@/agent/cluster/gossip/message';
import type { Sender } from '@/agent/cluster/gossip/transport';
import type { Random } from '@/common/base/random';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';
import { between, oneOf, wholeBetween } from './chance';
import type { SimCluster } from './sim-cluster';
import type { SimMember } from './sim-member';

type Said<Kind> = Unsigned<Extract<Broadcast, { kind: Kind }>>;

const RECORDED_MAX = 300;
const PAUSE_MS_MAX = 1_000;

interface Recorded {
  readonly packet: Packet;
  readonly from: Sender;
}

/**
 * A compromised member. It has the zone key and its own, sees all traffic and can spoof any sender,
 * but cannot sign for others.
 */
export class Liar {
  readonly #cluster: SimCluster;
  readonly #member: SimMember;
  readonly #random: Random;
  readonly #recorded: Recorded[] = [];

  constructor(cluster: SimCluster, member: SimMember, random: Random) {
    this.#cluster = cluster;
    this.#member = member;
    this.#random = random;
    cluster.network.onSent = (packet, from) => this.#record({ packet, from });
    this.#next();
  }

  #next(): void {
    this.#cluster.agenda.in(between(this.#random, 1, PAUSE_MS_MAX), () => {
      if (this.#member.gossip !== undefined && !this.#member.isStill) this.#act();
      this.#next();
    });
  }

  #record(recorded: Recorded): void {
    const place = wholeBetween(this.#random, 0, RECORDED_MAX - 1);
    if (this.#recorded.length < RECORDED_MAX) this.#recorded.push(recorded);
    else this.#recorded[place] = recorded;
  }

  #act(): void {
    const others = (this.#member.gossip?.members() ?? []).filter(
      ({ metadata }) => metadata.id !== this.#member.id,
    );
    if (others.length === 0) return;
    const victim = oneOf(this.#random, others);
    const act = oneOf(this.#random, [
      () => this.#tell(others, this.#accusation(victim, this.#member.id, 0)),
      () => this.#tell(others, this.#accusation(victim, this.#member.id, 1_000)),
      () =>
        this.#tell(others, this.#accusation(victim, oneOf(this.#random, others).metadata.id, 0)),
      () => this.#tell(others, this.#forgedCard(victim)),
      () => this.#tell(others, this.#forgedLeave(victim)),
      () => this.#tell(others, this.#ownCard(victim)),
      () => this.#replay(others),
      () => this.#exchange(others, victim),
      () => this.#acknowledge(others, victim),
    ]);
    act();
  }

  /** Sends to some members, spoofing a different sender each time. */
  #tell(others: readonly MemberView[], broadcast: Broadcast): void {
    for (let count = wholeBetween(this.#random, 1, 4); count > 0; count--) {
      this.#send(others, { kind: 'broadcasts', broadcasts: [broadcast] });
    }
  }

  #send(others: readonly MemberView[], packet: Packet): void {
    const { id, addresses } = oneOf(this.#random, others).metadata;
    const shown = oneOf(this.#random, [id, this.#member.id]);
    const from = { seal: senderIdOf(shown), zone: 'default', address: addresses[0] ?? '' };
    this.#sendAs(others, from, packet);
  }

  #sendAs(others: readonly MemberView[], from: Sender, packet: Packet): void {
    const [to = ''] = oneOf(this.#random, others).metadata.addresses;
    this.#cluster.network.send(this.#member.machine.port, to, from, packet);
  }

  #accusation(victim: MemberView, reporter: string, incarnationAhead: number): Broadcast {
    const said: Said<'accused'> = {
      kind: 'accused',
      report: {
        subject: victim.metadata.id,
        incarnation: victim.metadata.incarnation + incarnationAhead,
        accuser: reporter,
        atMs: this.#member.machine.time.wallMs(),
        failure: oneOf(this.#random, ['no-answer', 'refused', 'told'] as const),
        helpers: [],
      },
    };
    return { ...said, signature: this.#member.machine.key.sign(said) };
  }

  /** Signed by its own key, in another's name and with another's lineage. */
  #forgedCard({ metadata }: MemberView): Broadcast {
    const lineage = this.#lineageOf(metadata.id);
    const address = this.#member.address;
    const said: Said<'alive'> = {
      kind: 'alive',
      metadata: { ...metadata, incarnation: metadata.incarnation + 1, addresses: [address] },
      lineage,
    };
    return { ...said, signature: this.#member.machine.key.sign(said) };
  }

  #forgedLeave({ metadata }: MemberView): Broadcast {
    const said: Said<'left'> = {
      kind: 'left',
      id: metadata.id,
      incarnation: metadata.incarnation,
      by: oneOf(this.#random, ['itself', 'master'] as const),
    };
    return { ...said, signature: this.#member.machine.key.sign(said) };
  }

  /** Its own valid metadata, with another member's address and the maximum incarnation. */
  #ownCard(victim: MemberView): Broadcast {
    const { key } = this.#member.machine;
    const self = this.#member.gossip?.self.metadata ?? victim.metadata;
    const metadata: MemberMetadata = {
      ...self,
      incarnation: oneOf(this.#random, [self.incarnation + 1, Number.MAX_SAFE_INTEGER]),
      addresses: victim.metadata.addresses,
    };
    const said: Said<'alive'> = { kind: 'alive', metadata, lineage: key.lineage };
    return { ...said, signature: key.sign(said) };
  }

  #replay(others: readonly MemberView[]): void {
    for (let count = wholeBetween(this.#random, 1, 20); count > 0; count--) {
      if (this.#recorded.length === 0) return;
      const { packet, from } = oneOf(this.#random, this.#recorded);
      this.#sendAs(others, from, packet);
    }
  }

  /** Exchanges lists, claiming the newest state for every member. */
  #exchange(others: readonly MemberView[], victim: MemberView): void {
    const [to = ''] = oneOf(this.#random, others).metadata.addresses;
    const statuses = others.map(({ metadata }): MemberStatus => {
      const incarnation = oneOf(this.#random, [metadata.incarnation, Number.MAX_SAFE_INTEGER]);
      return {
        id: metadata.id,
        incarnation,
        state: oneOf(this.#random, ['dead', 'left', 'alive']),
      };
    });
    const request = {
      kind: 'exchange',
      zone: 'default',
      buckets: Array.from({ length: 32 }, (_, bucket) => bucket),
      statuses,
      broadcasts: [this.#accusation(victim, this.#member.id, 0), this.#forgedCard(victim)],
    } as const;
    this.#cluster.network.ask(this.#member.machine.port, to, {
      zone: 'default',
      request,
      timeoutMs: 5_000,
      done: () => undefined,
    });
  }

  /** Sends unsolicited acks so that dead members appear alive. */
  #acknowledge(others: readonly MemberView[], { metadata }: MemberView): void {
    const from = {
      seal: senderIdOf(metadata.id),
      zone: 'default',
      address: metadata.addresses[0] ?? '',
    };
    for (let sequence = 1; sequence < 20; sequence++) {
      const kind = oneOf(this.#random, ['ack', 'nack'] as const);
      this.#sendAs(others, from, { kind, sequence, broadcasts: [] });
    }
  }

  #lineageOf(id: string) {
    const { machine } = this.#cluster.members.find((member) => member.id === id) ?? this.#member;
    return machine.key.lineage;
  }
}
