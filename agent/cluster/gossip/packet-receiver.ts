import type { BroadcastMerger, MergeResult } from './broadcast-merger';
import { idStartOf, senderIdOf } from './codec/id-bytes';
import type { GossipCounters } from './counters';
import type { CrossZoneExchange } from './cross-zone-exchange';
import type { CrossZoneFilter } from './cross-zone-filter';
import type { Exchange } from './exchange';
import type { GossipDeps } from './gossip-deps';
import type { LocalMember } from './local-member';
import type { Member } from './member';
import {
  ANOTHER_MEMBER,
  type Broadcast,
  type Packet,
  type StreamRequest,
  type StreamResponse,
} from './message';
import type { PacketSender } from './packet-sender';
import type { Prober } from './prober';
import type { Roster } from './roster';
import { withEvidence } from './state-diff';
import type { Receiver, Sender } from './transport';
import type { UnreachableZones } from './unreachable-zones';
import type { ZoneRelay } from './zone-relay';
import type { ZoneVisibility } from './zone-visibility';

/** Maximum corrections per response. */
const CORRECTIONS_MAX = 4;
/** The minimum interval between corrections, which prevents endless exchanges. */
const CORRECTION_INTERVAL_MS = 200;
const CORRECTED_MAX = 1_024;

interface PostParts {
  readonly own: LocalMember;
  readonly roster: Roster;
  readonly mail: PacketSender;
  readonly prober: Prober;
  readonly learner: BroadcastMerger;
  readonly exchange: Exchange;
  readonly horizon: ZoneVisibility;
  readonly border: ZoneRelay;
  readonly borderExchange: CrossZoneExchange;
  readonly crossing: CrossZoneFilter;
  readonly silent: UnreachableZones;
  readonly counters: GossipCounters;
  /** Requests a push-pull with the member at this address. */
  readonly onDiffering: (address: string) => void;
}

/** Handles incoming packets: broadcasts first, then the message. */
export class PacketReceiver implements Receiver {
  readonly #deps: GossipDeps;
  readonly #parts: PostParts;
  readonly #corrected = new Map<string, number>();
  #isOpen = false;

  constructor(deps: GossipDeps, parts: PostParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  open(): void {
    this.#isOpen = true;
  }

  close(): void {
    this.#isOpen = false;
  }

  packet(from: Sender, packet: Packet): void {
    if (!this.#isOpen) return;
    const { address } = from;
    const { counters, mail, own, prober } = this.#parts;
    counters.packetsReceived += 1;
    if (!this.#isOfZone(from)) {
      this.#receiveFromNeighbour(from, packet);
      return;
    }
    const learned = this.#learn(packet.broadcasts, (piece) => this.#parts.learner.learn(piece));
    if (learned.isBehind) this.#parts.onDiffering(address);
    const corrections = [
      ...learned.corrections.flatMap((piece) => withEvidence(piece, this.#parts.roster)),
      ...this.#errors(address),
    ];
    switch (packet.kind) {
      case 'ping':
        if (packet.target !== own.metadata.id) return;
        mail.send(address, { kind: 'ack', sequence: packet.sequence }, corrections);
        return;
      case 'ack':
        prober.ack(packet.sequence);
        break;
      case 'nack':
        prober.nack(packet.sequence, address);
        break;
      case 'ping-req':
        prober.probeIndirectly(address, packet);
        break;
      case 'broadcasts':
        break;
    }
    if (corrections.length > 0 && this.#mayCorrect(address)) {
      mail.send(address, { kind: 'broadcasts' }, corrections);
    }
  }

  request(from: Sender, request: StreamRequest): StreamResponse {
    if (!this.#isOpen) return { kind: 'declined', reason: 'gossip has stopped' };
    const { counters, own, silent } = this.#parts;
    counters.streamsAnswered += 1;
    if (request.kind !== 'ping') return this.#compare(from, request);
    const isKnown = request.target === own.metadata.id || silent.isVouchedFor(request.target);
    const isSelected = isKnown && this.#isOfZone(from);
    return isSelected ? { kind: 'pong' } : { kind: 'declined', reason: ANOTHER_MEMBER };
  }

  laterRun(from: Sender): Broadcast | undefined {
    const { own, roster } = this.#parts;
    if (!this.#isOfZone(from)) return undefined;
    // A recorded request can be replayed, so this must be cheap.
    const start = idStartOf(from.seal);
    const isSelected = (id: string) => id.startsWith(start) && senderIdOf(id) === from.seal;
    if (isSelected(own.metadata.id)) return own.broadcast;
    for (const member of roster.all()) if (isSelected(member.id)) return member.broadcast;
    return undefined;
  }

  /**
   * Trusts the decryption key over the claimed zone: a child zone's key authorises only that zone.
   */
  #compare(
    from: Sender,
    request: Exclude<StreamRequest, { readonly kind: 'ping' }>,
  ): StreamResponse {
    const { borderExchange, exchange, horizon, own } = this.#parts;
    const { zone } = request;
    if (zone === horizon.zone && this.#isOfZone(from)) return exchange.answer(request);
    const isOpened = from.zone === '' || from.zone === horizon.keyZoneOf(zone);
    if (isOpened && horizon.isNeighbour(zone)) return borderExchange.answer(zone, request);
    const proof = this.#isOfZone(from) ? { proof: own.broadcast } : {};
    return { kind: 'declined', reason: `the peer is in zone ${horizon.zone}`, ...proof };
  }

  #isOfZone({ zone }: Sender): boolean {
    return zone === '' || zone === this.#parts.horizon.zone;
  }

  /** Members of a child zone may only send broadcasts, under their zone's key. */
  #receiveFromNeighbour({ address, zone }: Sender, { kind, broadcasts }: Packet): void {
    const { border, counters, crossing, horizon } = this.#parts;
    if (kind !== 'broadcasts' || !horizon.isNeighbour(zone)) {
      counters.dropped.zone += 1;
      return;
    }
    const { corrections, isBehind } = this.#learn(broadcasts, (piece) =>
      crossing.learn(zone, piece),
    );
    if (isBehind) border.soon();
    if (corrections.length > 0 && this.#mayCorrect(address)) {
      this.#deps.transport
        .routeTo(zone)
        .send(address, { kind: 'broadcasts', broadcasts: corrections });
    }
  }

  /** @returns the corrections to send, and whether a broadcast depended on unknown state */
  #learn(broadcasts: readonly Broadcast[], learn: (piece: Broadcast) => MergeResult) {
    const { learner } = this.#parts;
    const corrections: Broadcast[] = [];
    let isBehind = false;
    for (const piece of broadcasts) {
      const learned = learn(piece);
      isBehind ||= learned === 'behind';
      const better = learned === 'stale' ? learner.correctionFor(piece) : undefined;
      if (better !== undefined && corrections.length < CORRECTIONS_MAX) corrections.push(better);
    }
    return { corrections: [...new Set(corrections)], isBehind };
  }

  /**
   * Broadcasts that a suspected, dead or evicted sender needs, because no one else sends them to
   * it.
   */
  #errors(address: string): readonly Broadcast[] {
    const member: Member | undefined = this.#parts.roster.unhealthyAt(address);
    if (member === undefined || !this.#deps.config.hasBuddy) return [];
    if (member.isRemembered) this.#parts.onDiffering(address);
    if (member.left !== null) return [member.left];
    return member.suspicion?.reports.slice(0, 1) ?? [];
  }

  #mayCorrect(address: string): boolean {
    const nowMs = this.#deps.clock.nowMs();
    const lastMs = this.#corrected.get(address) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - lastMs < CORRECTION_INTERVAL_MS) return false;
    if (this.#corrected.size >= CORRECTED_MAX) this.#corrected.clear();
    this.#corrected.set(address, nowMs);
    return true;
  }
}
