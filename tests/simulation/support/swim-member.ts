import {
  broadcastKey,
  type MetadataBroadcast,
  type SuspectBroadcast,
} from '@/agent/cluster/gossip/broadcast';
import { type GossipConfig, LAN } from '@/agent/cluster/gossip/config';
import { Dissemination, RANKS } from '@/agent/cluster/gossip/dissemination';
import type {
  Broadcast,
  Packet,
  StreamRequest,
  StreamResponse,
} from '@/agent/cluster/gossip/message';
import type { Envelope } from '@/agent/cluster/gossip/packet-sender';
import { PendingAcks } from '@/agent/cluster/gossip/pending-acks';
import type { Receiver, Sender, Transport } from '@/agent/cluster/gossip/transport';
import type { Random } from '@/common/base/random';
import type { SimClock } from './sim-clock';
import { type Peer, SwimPeers } from './swim-peers';

/** Suspicion timeout in probe intervals, as a multiple of log10 of the member count. */
const SUSPICION_FACTOR = 5;
const { exchangeIntervalMs, gossipFanout, gossipIntervalMs, helperCount }: GossipConfig = LAN;
const { probeIntervalMs, probeTimeoutMsMax, transmitFactor }: GossipConfig = LAN;
const UNSIGNED = new Uint8Array(64);

interface SwimDeps {
  readonly own: MetadataBroadcast;
  readonly others: readonly MetadataBroadcast[];
  readonly clock: SimClock;
  readonly random: Random;
  readonly transport: Transport;
  readonly onVerdict: (change: 'suspected' | 'died', id: string) => void;
}

/**
 * SWIM without Lifeguard (Das et al. 2002, §3 and §4), with memberlist's additions: dedicated
 * gossip, list exchange and stream probes. The suspicion timeout is fixed, and reported deaths are
 * trusted. Nothing is signed. It uses our intervals.
 */
export class SwimMember implements Receiver {
  readonly #deps: SwimDeps;
  readonly #peers: SwimPeers;
  readonly #awaited: PendingAcks;
  readonly #queue: Dissemination;
  readonly #transmitsMax: number;
  readonly #refuteMs: number;
  #own: MetadataBroadcast;

  constructor(deps: SwimDeps) {
    const { others, own, random, transport } = deps;
    this.#deps = deps;
    this.#own = own;
    this.#peers = new SwimPeers(others, random);
    this.#awaited = new PendingAcks(random);
    this.#queue = new Dissemination(transport.broadcastBytesMax, (broadcast) =>
      transport.sizeOf(broadcast),
    );
    const scale = Math.log10(others.length + 1);
    this.#transmitsMax = transmitFactor * Math.ceil(scale);
    this.#refuteMs = SUSPICION_FACTOR * Math.max(1, scale) * probeIntervalMs;
    transport.listen(this);
  }

  start(): void {
    this.#each(probeIntervalMs, () => this.#probe());
    this.#each(gossipIntervalMs, () => this.#gossip());
    this.#each(exchangeIntervalMs, () => this.#exchange());
  }

  packet(from: Sender, packet: Packet): void {
    for (const broadcast of packet.broadcasts) this.#learn(broadcast);
    if (packet.kind === 'ack') this.#awaited.ack(packet.sequence);
    else if (packet.kind === 'ping' && packet.target === this.#id) {
      this.#send(from.address, { kind: 'ack', sequence: packet.sequence });
    } else if (packet.kind === 'ping-req') this.#favour(from.address, packet);
  }

  request(_: Sender, request: StreamRequest): StreamResponse {
    if (request.kind !== 'exchange') return { kind: 'pong' };
    const broadcasts = this.#list();
    for (const piece of request.broadcasts) this.#learn(piece);
    return { kind: 'exchanged', broadcasts };
  }

  get #id(): string {
    return this.#own.metadata.id;
  }

  /** Starts at a random offset, so that members are not synchronised. */
  #each(intervalMs: number, act: () => void): void {
    const { clock, random } = this.#deps;
    const again = (): void => {
      clock.after(intervalMs, again);
      act();
    };
    clock.after(random.next() * intervalMs, again);
  }

  #probe(): void {
    const { clock, transport } = this.#deps;
    const target = this.#peers.nextToProbe();
    if (target === undefined) return;
    const { addresses, id } = target.broadcast.metadata;
    const [address = ''] = addresses;
    let isAnswered = false;
    const answer = (): void => {
      isAnswered = true;
    };
    const sequence = this.#awaited.add({ ack: answer, nack: () => undefined });
    this.#send(address, { kind: 'ping', sequence, target: id });
    clock.after(probeTimeoutMsMax, () => {
      if (isAnswered) return;
      for (const { broadcast } of this.#peers.helpers(helperCount, target)) {
        const request = { kind: 'ping-req', sequence, target: id, address } as const;
        this.#send(broadcast.metadata.addresses[0] ?? '', request);
      }
      transport.request(address, { kind: 'ping', target: id }, probeTimeoutMsMax, (pong) => {
        if (typeof pong === 'object') answer();
      });
    });
    clock.after(probeIntervalMs, () => {
      this.#awaited.remove(sequence);
      if (!isAnswered) this.#learn(this.#accusation(target, 'no-answer'));
    });
  }

  #favour(asker: string, { address, sequence, target }: Packet & { kind: 'ping-req' }): void {
    const own = this.#awaited.add({
      ack: () => this.#send(asker, { kind: 'ack', sequence }),
      nack: () => undefined,
    });
    this.#deps.clock.after(probeIntervalMs, () => this.#awaited.remove(own));
    this.#send(address, { kind: 'ping', sequence: own, target });
  }

  #gossip(): void {
    if (this.#queue.isEmpty) return;
    const listeners = this.#peers.listeners(gossipFanout, this.#deps.clock.nowMs());
    for (const { broadcast } of listeners)
      this.#send(broadcast.metadata.addresses[0] ?? '', { kind: 'broadcasts' });
  }

  /** Both sides send their full state; remotely dead members become suspect here (memberlist). */
  #exchange(): void {
    const [other] = this.#peers.helpers(1);
    if (other === undefined) return;
    const [address = ''] = other.broadcast.metadata.addresses;
    const list = { buckets: [], statuses: [], broadcasts: this.#list() };
    const request = { kind: 'exchange', zone: this.#own.metadata.zone, ...list } as const;
    this.#deps.transport.request(address, request, LAN.exchangeTimeoutMs, (answer) => {
      if (typeof answer !== 'object' || answer.kind !== 'exchanged') return;
      for (const piece of answer.broadcasts) this.#learn(piece);
    });
  }

  #list(): Broadcast[] {
    const ill = this.#peers.all().filter(({ state }) => state !== 'alive');
    const cards = this.#peers.all().map(({ broadcast }) => broadcast);
    return [this.#own, ...cards, ...ill.map((peer) => this.#accusation(peer, 'no-answer'))];
  }

  #accusation(
    { broadcast: { metadata } }: Peer,
    failure: 'no-answer' | 'judged',
  ): SuspectBroadcast {
    const about = { subject: metadata.id, incarnation: metadata.incarnation };
    const by = { accuser: this.#id, atMs: this.#deps.clock.wallMs(), failure, helpers: [] };
    return { kind: 'accused', report: { ...about, ...by }, signature: UNSIGNED };
  }

  #learn(broadcast: Broadcast): void {
    if (broadcast.kind === 'alive') this.#alive(broadcast);
    else if (broadcast.kind === 'accused') this.#mergeSuspicion(broadcast);
  }

  #alive(broadcast: MetadataBroadcast): void {
    const peer = this.#peers.get(broadcast.metadata.id);
    if (peer === undefined || broadcast.metadata.incarnation <= peer.broadcast.metadata.incarnation)
      return;
    peer.broadcast = broadcast;
    this.#change(peer, 'alive', broadcast);
  }

  #mergeSuspicion(broadcast: SuspectBroadcast): void {
    const { failure, incarnation, subject } = broadcast.report;
    if (subject === this.#id) {
      this.#refute(incarnation);
      return;
    }
    const peer = this.#peers.get(subject);
    if (peer === undefined || incarnation < peer.broadcast.metadata.incarnation) return;
    if (failure === 'judged' ? peer.state === 'dead' : peer.state !== 'alive') return;
    this.#change(peer, failure === 'judged' ? 'dead' : 'suspect', broadcast);
    this.#deps.onVerdict(failure === 'judged' ? 'died' : 'suspected', subject);
    if (failure === 'judged') return;
    peer.spare = this.#deps.clock.after(this.#refuteMs, () => {
      this.#learn(this.#accusation(peer, 'judged'));
    });
  }

  #change(peer: Peer, state: Peer['state'], broadcast: Broadcast): void {
    peer.spare();
    peer.state = state;
    peer.changedMs = this.#deps.clock.nowMs();
    this.#queue.drop(peer.toldAs);
    peer.toldAs = broadcastKey(broadcast);
    this.#queue.add(broadcast, RANKS.other);
  }

  #refute(incarnation: number): void {
    const { metadata } = this.#own;
    if (incarnation < metadata.incarnation) return;
    this.#own = { ...this.#own, metadata: { ...metadata, incarnation: incarnation + 1 } };
    this.#queue.add(this.#own, RANKS.own);
  }

  #send(to: string, envelope: Envelope): void {
    const { broadcastBytesMax } = this.#deps.transport;
    const broadcasts = this.#queue.take(broadcastBytesMax, this.#transmitsMax);
    this.#deps.transport.send(to, { ...envelope, broadcasts });
  }
}
