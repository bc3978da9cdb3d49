import type { MetadataBroadcast, SuspectBroadcast } from './broadcast';
import type { BroadcastMerger, MergeResult } from './broadcast-merger';
import type { GossipCounters } from './counters';
import type { GossipDeps } from './gossip-deps';
import type { LocalMember } from './local-member';
import type { Member } from './member';
import type { Broadcast } from './message';
import type { Roster } from './roster';
import type { ZoneVisibility } from './zone-visibility';

interface CrossingParts {
  readonly horizon: ZoneVisibility;
  readonly own: LocalMember;
  readonly roster: Roster;
  readonly learner: BroadcastMerger;
  readonly counters: GossipCounters;
  /** Sends to the relays of a neighbouring zone. */
  readonly enqueue: (zone: string, broadcast: Broadcast) => void;
}

/**
 * Filters broadcasts from other zones. A child zone's key is more widely held, so it authorises
 * only that zone and its descendants. Claims about members here or above are only forwarded to that
 * member, which refutes them.
 */
export class CrossZoneFilter {
  readonly #deps: GossipDeps;
  readonly #parts: CrossingParts;
  /** When a child zone's claim about a member was last forwarded upwards. */
  readonly #passedMs = new WeakMap<Member, number>();

  constructor(deps: GossipDeps, parts: CrossingParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** @param zone the neighbouring zone that sent it */
  learn(zone: string, broadcast: Broadcast): MergeResult {
    const { counters, horizon, learner } = this.#parts;
    if (broadcast.kind === 'accused' && zone !== horizon.above) this.#object(zone, broadcast);
    const mayCome = zone === horizon.above || this.#mayComeFrom(zone, broadcast);
    if (broadcast.kind === 'event' || !mayCome) {
      counters.dropped.zone += 1;
      if (broadcast.kind === 'alive') this.#passUp(broadcast);
      return 'dropped';
    }
    const learned = learner.learn(broadcast);
    if (broadcast.kind === 'accused' && learned !== 'new') this.#passOn(broadcast);
    return learned;
  }

  /** A child zone's claim is not a suspicion, but only new metadata clears it there. */
  #object(zone: string, { report }: SuspectBroadcast): void {
    const { own } = this.#parts;
    const isHeldDead = report.subject === own.metadata.id && report.failure === 'judged';
    if (isHeldDead) own.refute(report.incarnation, `the zone ${zone}`);
  }

  /**
   * A leave is signed by the member and a death by a member of its zone, so both are verifiable.
   */
  #mayComeFrom(zone: string, broadcast: Broadcast): boolean {
    const { horizon, own } = this.#parts;
    switch (broadcast.kind) {
      case 'alive':
        return (
          horizon.isWithin(zone, broadcast.metadata.zone) ||
          broadcast.metadata.id === own.metadata.id
        );
      case 'left':
        return broadcast.by === 'itself';
      case 'accused':
        return broadcast.report.failure === 'judged' && this.#isProven(broadcast);
      case 'event':
        return false;
    }
  }

  /** A suspicion of a local member must be signed by a member of this zone. */
  #isProven(broadcast: SuspectBroadcast): boolean {
    const { horizon, own, roster } = this.#parts;
    const broadcastOf = (id: string) => (id === own.metadata.id ? own : roster.get(id))?.broadcast;
    const { accuser, subject } = broadcast.report;
    if (broadcastOf(subject)?.metadata.zone !== horizon.zone) return true;
    const witness = broadcastOf(accuser);
    const isOurs = witness?.metadata.zone === horizon.zone;
    return isOurs && this.#deps.keys.verify(broadcast, witness.lineage);
  }

  /**
   * Forwards a rejected death claim about a live member towards its zone, where it can be refuted.
   */
  #passOn(broadcast: SuspectBroadcast): void {
    const { horizon, roster, enqueue } = this.#parts;
    const { incarnation, subject } = broadcast.report;
    const member = roster.get(subject);
    if (member?.state !== 'alive' || member.incarnation !== incarnation) return;
    const zone = horizon.routeTo(member.broadcast.metadata.zone);
    if (zone === undefined) return;
    if (zone !== horizon.above || this.#isDue(member)) enqueue(zone, broadcast);
  }

  /** Forwards old metadata to a parent member that lost its state, so that it can supersede it. */
  #passUp(broadcast: MetadataBroadcast): void {
    const { horizon, roster, enqueue } = this.#parts;
    const member = roster.get(broadcast.metadata.id);
    if (member?.state !== 'alive' || member.incarnation >= broadcast.metadata.incarnation) return;
    const { zone } = member.broadcast.metadata;
    const { above } = horizon;
    const isAbove = zone === broadcast.metadata.zone && horizon.routeTo(zone) === above;
    if (above !== null && isAbove && this.#isDue(member)) enqueue(above, broadcast);
  }

  /** Rate-limits refutations, so that a key from a descendant zone cannot flood its ancestors. */
  #isDue(member: Member): boolean {
    const { clock, config } = this.#deps;
    const lastMs = this.#passedMs.get(member) ?? Number.NEGATIVE_INFINITY;
    if (clock.nowMs() - lastMs < config.borderIntervalMs) return false;
    this.#passedMs.set(member, clock.nowMs());
    return true;
  }
}
