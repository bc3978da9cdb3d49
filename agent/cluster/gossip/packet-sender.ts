import type { Cancel } from '@/common/base/clock';
import { broadcastKey } from './broadcast';
import type { GossipCounters } from './counters';
import { type Dissemination, RANKS } from './dissemination';
import type { GossipDeps } from './gossip-deps';
import type { Broadcast, Packet, StreamRequest, StreamResponse } from './message';
import type { Roster } from './roster';
import type { StreamFailure } from './stream-failure';

type WithoutBroadcasts<T> = T extends { readonly broadcasts: readonly Broadcast[] }
  ? Omit<T, 'broadcasts'>
  : never;
export type Envelope = WithoutBroadcasts<Packet>;

const LARGE_BYTES_MAX = 65_536;
const NOTHING: readonly Broadcast[] = [];

/**
 * Sends packets with piggybacked broadcasts, plus periodic gossip to random members while
 * broadcasts are pending. An idle zone sends only probes.
 */
export class PacketSender {
  readonly #deps: GossipDeps;
  readonly #roster: Roster;
  readonly #queue: Dissemination;
  readonly #counters: GossipCounters;
  #cancel: Cancel | null = null;
  #lastMs = Number.NEGATIVE_INFINITY;
  #isOpen = false;
  #onSpread: (broadcast: Broadcast) => void = () => undefined;
  #onProof: (proof: Broadcast) => void = () => undefined;

  constructor(deps: GossipDeps, roster: Roster, queue: Dissemination, counters: GossipCounters) {
    this.#deps = deps;
    this.#roster = roster;
    this.#queue = queue;
    this.#counters = counters;
  }

  /**
   * @param onSpread receives each broadcast of this member
   * @param onProof receives the reason for a declined request
   */
  follow(onSpread: (broadcast: Broadcast) => void, onProof: (proof: Broadcast) => void): void {
    this.#onSpread = onSpread;
    this.#onProof = onProof;
  }

  open(): void {
    this.#isOpen = true;
    this.wake();
  }

  close(): void {
    this.#isOpen = false;
    this.#cancel?.();
    this.#cancel = null;
  }

  /** @param first broadcasts for this receiver, placed before the queued ones */
  send(to: string, envelope: Envelope, first: readonly Broadcast[] = []): void {
    if (!this.#isOpen) return;
    this.#counters.packetsSent += 1;
    const isQuiet = first.length === 0 && this.#queue.isEmpty;
    this.#deps.transport.send(to, {
      ...envelope,
      broadcasts: isQuiet ? NOTHING : this.#broadcastsFor(first),
    });
  }

  #broadcastsFor(first: readonly Broadcast[]): Broadcast[] {
    const { transport } = this.#deps;
    let bytesLeft = transport.broadcastBytesMax;
    const broadcasts: Broadcast[] = [];
    for (const piece of first) {
      const sizeBytes = transport.sizeOf(piece);
      if (sizeBytes > bytesLeft) continue;
      bytesLeft -= sizeBytes;
      broadcasts.push(piece);
    }
    return [...broadcasts, ...this.#queue.take(bytesLeft, this.#transmitsMax)];
  }

  ask(
    to: string,
    request: StreamRequest,
    timeoutMs: number,
    done: (answer: StreamResponse | StreamFailure) => void,
  ): void {
    if (!this.#isOpen) return;
    this.#counters.streamsAsked += 1;
    this.#deps.transport.request(to, request, timeoutMs, (answer) => {
      if (this.#isOpen) done(answer);
      const proof = typeof answer === 'object' && answer.kind === 'declined' && answer.proof;
      if (this.#isOpen && proof) this.#onProof(proof);
    });
  }

  /** Records that another member also sends this broadcast. */
  noteReceived(broadcast: Broadcast): void {
    this.#queue.noteReceived(broadcastKey(broadcast), this.#transmitsMax);
  }

  /** Broadcasts to all members. */
  spread(broadcast: Broadcast, rank: (typeof RANKS)[keyof typeof RANKS] = RANKS.other): void {
    this.#queue.add(broadcast, rank);
    this.#onSpread(broadcast);
    this.wake();
  }

  /** Sends new broadcasts immediately, unless the last round was less than an interval ago. */
  wake(): void {
    if (!this.#isOpen || this.#cancel !== null || this.#queue.isEmpty) return;
    if (this.#roster.presentCount === 1) return;
    const { clock, config } = this.#deps;
    const nextMs = this.#lastMs + config.gossipIntervalMs;
    this.#cancel = clock.after(Math.max(0, nextMs - clock.nowMs()), () => this.#tick());
  }

  #tick(): void {
    const { clock, config, random } = this.#deps;
    this.#cancel = null;
    this.#lastMs = clock.nowMs();
    for (const member of this.#roster.pick(config.gossipFanout, random)) {
      const hasBroadcasts = this.#queue.size > this.#queue.largeCount;
      if (hasBroadcasts) this.send(member.address, { kind: 'broadcasts' });
    }
    this.#pushLarge();
    this.wake();
  }

  /** Sends oversized metadata over TCP, to one member per round. */
  #pushLarge(): void {
    if (this.#queue.largeCount === 0) return;
    const [member] = this.#roster.pick(1, this.#deps.random);
    if (member === undefined) return;
    const broadcasts = this.#queue.takeLarge(LARGE_BYTES_MAX, this.#transmitsMax);
    const { exchangeTimeoutMs } = this.#deps.config;
    const { zone } = this.#deps.facts;
    const request = {
      kind: 'exchange',
      zone,
      buckets: [],
      statuses: [],
      broadcasts,
    } as const;
    this.ask(member.address, request, exchangeTimeoutMs, () => {});
  }

  get #transmitsMax(): number {
    const { transmitFactor } = this.#deps.config;
    return transmitFactor * (1 + Math.ceil(Math.log10(this.#roster.presentCount + 1)));
  }
}
