import { isPresent, type MetadataBroadcast } from './broadcast';
import type { BroadcastMerger } from './broadcast-merger';
import type { CrossZoneFilter } from './cross-zone-filter';
import { type ExchangeOutcome, fitting, responseOfKind } from './exchange';
import type { FailureAnnouncer } from './failure-announcer';
import type { GossipDeps } from './gossip-deps';
import type { LocalMember } from './local-member';
import type { Member } from './member';
import type { Broadcast, MemberStatus, StreamRequest, StreamResponse } from './message';
import type { Roster } from './roster';
import { remoteBroadcast } from './state-diff';
import { BUCKET_COUNT, bucketOf, HashSums, statusHash } from './status-hash';
import type { UnreachableZones } from './unreachable-zones';
import type { ZoneVisibility } from './zone-visibility';

export interface CrossZoneExchangeParts {
  readonly horizon: ZoneVisibility;
  readonly roster: Roster;
  readonly own: LocalMember;
  readonly learner: BroadcastMerger;
  readonly crossing: CrossZoneFilter;
  readonly verdicts: FailureAnnouncer;
  readonly silent: UnreachableZones;
}

export type CrossZoneOutcome =
  | (ExchangeOutcome & { readonly is: 'failed' })
  /**
   * `unlisted`: members that are up here, but not in the list of the peer that is authoritative for
   * them.
   */
  | { readonly is: 'done'; readonly unlisted: readonly MetadataBroadcast[] };

type Comparing = StreamRequest & { readonly kind: 'compare' | 'exchange' };

/**
 * Push-pull between a parent and a child zone. Both see the members of the child and its
 * descendants, and the relays of the parent and its ancestors. Suspects count as alive, and a
 * departure needs signed proof.
 */
export class CrossZoneExchange {
  readonly #deps: GossipDeps;
  readonly #parts: CrossZoneExchangeParts;

  constructor(deps: GossipDeps, parts: CrossZoneExchangeParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** @param zone the neighbouring zone of the address */
  begin(zone: string, address: string, done: (outcome: CrossZoneOutcome) => void): void {
    const { config, transport } = this.#deps;
    const { horizon } = this.#parts;
    const route = transport.routeTo(horizon.keyZoneOf(zone));
    const asked = { zone: horizon.zone, isJoining: false, events: [] };
    const compare = { ...asked, kind: 'compare', buckets: this.#hashes(zone) } as const;
    route.request(address, compare, config.exchangeTimeoutMs, (answer) => {
      const compared = responseOfKind(answer, 'compared');
      if (typeof compared === 'string') return done({ is: 'failed', reason: compared });
      const { buckets, statuses } = compared;
      if (buckets.length === 0) return done({ is: 'done', unlisted: [] });
      const exchange = {
        kind: 'exchange',
        zone: horizon.zone,
        buckets,
        statuses: this.#statuses(zone, buckets),
        broadcasts: this.#lackedBy(zone, statuses, buckets),
      } as const;
      route.request(address, exchange, config.exchangeTimeoutMs, (second) => {
        const exchanged = responseOfKind(second, 'exchanged');
        if (typeof exchanged === 'string') return done({ is: 'failed', reason: exchanged });
        this.#learnAll(zone, exchanged.broadcasts);
        done({ is: 'done', unlisted: this.#unlistedBy(zone, statuses, buckets) });
      });
    });
  }

  /** Responds to a request from a neighbouring zone. */
  answer(zone: string, request: Comparing): StreamResponse {
    this.#parts.silent.recordContact(zone);
    if (request.kind === 'exchange') {
      const { buckets, broadcasts, statuses } = request;
      const corrections = this.#learnAll(zone, broadcasts);
      const lacked = this.#lackedBy(zone, statuses, buckets);
      return { kind: 'exchanged', broadcasts: [...corrections, ...lacked] };
    }
    const own = this.#hashes(zone);
    const buckets = own.flatMap((hash, index) => (hash === request.buckets[index] ? [] : [index]));
    return { kind: 'compared', buckets, statuses: this.#statuses(zone, buckets), broadcasts: [] };
  }

  /** @returns corrections for the sender */
  #learnAll(zone: string, broadcasts: readonly Broadcast[]): readonly Broadcast[] {
    const { crossing, learner } = this.#parts;
    return broadcasts.flatMap((piece) => {
      return crossing.learn(zone, piece) === 'stale' ? (learner.correctionFor(piece) ?? []) : [];
    });
  }

  #unlistedBy(
    zone: string,
    theirs: readonly MemberStatus[],
    buckets: readonly number[],
  ): MetadataBroadcast[] {
    const { horizon } = this.#parts;
    const statuses = new Map(theirs.map((status) => [status.id, status]));
    const differing = new Set(buckets);
    const isUnlisted = ({ id, incarnation }: Member) => {
      const status = statuses.get(id);
      if (status !== undefined && !isPresent(status.state)) return true;
      // A child zone accepts missing metadata and probes it. A parent accepts none about its own
      // members.
      const isLacked = differing.has(bucketOf(id)) && (status?.incarnation ?? -1) < incarnation;
      return isLacked && zone === horizon.above;
    };
    return [...this.#shared(zone)]
      .filter(
        ({ broadcast, state }) =>
          state === 'alive' && !horizon.isOurs(zone, broadcast.metadata.zone),
      )
      .filter(isUnlisted)
      .map(({ broadcast }) => broadcast);
  }

  #hashes(zone: string): bigint[] {
    const sums = new HashSums(BUCKET_COUNT);
    const { own } = this.#parts;
    const add = ({ id, incarnation, bootEpochMs }: Member['broadcast']['metadata']) => {
      const status = { id, incarnation, bootEpochMs, state: 'alive' } as const;
      sums.change(bucketOf(id), statusHash(status), 1);
    };
    if (this.#isOwnShared(zone) && own.left === null) add(own.metadata);
    for (const member of this.#shared(zone))
      if (isPresent(member.state)) add(member.broadcast.metadata);
    return Array.from({ length: BUCKET_COUNT }, (_, index) => sums.at(index));
  }

  #statuses(zone: string, buckets: readonly number[]): MemberStatus[] {
    const { own } = this.#parts;
    const { id, incarnation } = own.metadata;
    const self = { id, incarnation, state: own.left === null ? 'alive' : 'left' } as const;
    const wanted = new Set(buckets);
    const statuses = this.#isOwnShared(zone) && wanted.has(bucketOf(id)) ? [self] : [];
    const others = [...this.#shared(zone)].filter((member) => wanted.has(bucketOf(member.id)));
    return [...statuses, ...others.map(({ status }) => status)];
  }

  #lackedBy(
    zone: string,
    theirs: readonly MemberStatus[],
    buckets: readonly number[],
  ): Broadcast[] {
    const { own, roster } = this.#parts;
    const statuses = new Map(theirs.map((status) => [status.id, status]));
    const wanted = new Set(buckets);
    const broadcasts = this.#selfLackedBy(zone, statuses.get(own.metadata.id), wanted);
    for (const member of roster.all()) {
      if (member.isRemembered || !wanted.has(bucketOf(member.id))) continue;
      broadcasts.push(...this.#broadcastOf(member, zone, statuses.get(member.id)));
    }
    return fitting(broadcasts, this.#deps.transport);
  }

  #selfLackedBy(
    zone: string,
    status: MemberStatus | undefined,
    wanted: ReadonlySet<number>,
  ): Broadcast[] {
    const { own } = this.#parts;
    const { id, incarnation } = own.metadata;
    if (status?.state === 'dead') own.refute(status.incarnation, `the zone ${zone}`);
    // A former relay that is still listed as one sends its metadata once.
    const isUnknown = status === undefined && this.#isOwnShared(zone);
    const isOfAnother = isPresent(status?.state) && !this.#isOwnShared(zone);
    const isLacked = isUnknown || isOfAnother || (status?.incarnation ?? incarnation) < incarnation;
    return isLacked && own.left === null && wanted.has(bucketOf(id)) ? [own.broadcast] : [];
  }

  #broadcastOf(
    member: Member,
    zone: string,
    status: MemberStatus | undefined,
  ): readonly Broadcast[] {
    const { horizon, verdicts } = this.#parts;
    const { metadata } = member.broadcast;
    if (horizon.isOurs(zone, metadata.zone)) {
      if (horizon.isShared(zone, metadata)) {
        return remoteBroadcast(member, status, verdicts.departureProofOf(member));
      }
      // It moved or is no longer a relay, so they must forget it. With the same incarnation, they
      // hold another run's metadata, such as a clone's.
      const isHeldUp = status !== undefined && isPresent(status.state);
      return isHeldUp && status.incarnation <= member.incarnation ? [member.broadcast] : [];
    }
    // A zone receives its own members only if they are unknown there or reported gone, so that they
    // can refute. It also receives newer metadata, which a member that lost its state must
    // supersede, unless that would revive a dead member.
    const isAtOdds =
      status === undefined || status.incarnation === member.incarnation || isPresent(status.state);
    return isAtOdds ? remoteBroadcast(member, status, member.left ?? member.verdict) : [];
  }

  *#shared(zone: string): Iterable<Member> {
    const { horizon, roster } = this.#parts;
    for (const member of roster.all()) {
      if (!member.isRemembered && horizon.isShared(zone, member.broadcast.metadata)) yield member;
    }
  }

  #isOwnShared(zone: string): boolean {
    return this.#parts.horizon.isShared(zone, this.#parts.own.metadata);
  }
}
