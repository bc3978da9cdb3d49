import type { MemberChange, MemberMetadata } from '@/common/fleet/member';
import {
  compareMetadata,
  type EventBroadcast,
  isOfTwoRuns,
  isPresent,
  type LeftBroadcast,
  type MetadataBroadcast,
  type SuspectBroadcast,
  subjectOf,
} from './broadcast';
import type { DropReason, GossipCounters } from './counters';
import { RANKS } from './dissemination';
import type { DuplicateIdentity } from './duplicate-identity';
import type { EventLog } from './event-log';
import type { FailureDetector } from './failure-detector';
import type { GossipDeps } from './gossip-deps';
import type { History } from './history';
import type { LocalMember } from './local-member';
import { Member } from './member';
import type { Broadcast } from './message';
import { isProtocolCompatible } from './metadata';
import type { PacketSender } from './packet-sender';
import type { RemoteMembers } from './remote-members';
import type { Roster } from './roster';
import type { SuspicionLimit } from './suspicion-limit';
import type { ZoneVisibility } from './zone-visibility';

/**
 * The result of merging a broadcast. `stale`: the sender needs a correction; `behind`: it depends
 * on unknown state.
 */
export type MergeResult = 'new' | 'known' | 'stale' | 'behind' | 'dropped';

/** Unknown senders share one event quota, so that new identities cannot bypass it. */
const UNKNOWN = '';

interface LearnerParts {
  readonly roster: Roster;
  readonly horizon: ZoneVisibility;
  readonly remoteMembers: RemoteMembers;
  readonly mail: PacketSender;
  readonly own: LocalMember;
  readonly duplicateIdentity: DuplicateIdentity;
  readonly failureDetector: FailureDetector;
  readonly limit: SuspicionLimit;
  readonly events: EventLog;
  readonly history: History;
  readonly counters: GossipCounters;
  /** A dead member has returned. */
  readonly onReturned: (member: Member) => void;
  /** The member is in another zone and must not be probed from here. */
  readonly onMoved: (member: Member) => void;
  /** This member was evicted with the zone's master key. */
  readonly onEvicted: () => void;
}

/** Merges broadcasts, checking freshness before the signature. */
export class BroadcastMerger {
  readonly #deps: GossipDeps;
  readonly #parts: LearnerParts;
  #revoked: ReadonlySet<string> = new Set();

  constructor(deps: GossipDeps, parts: LearnerParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** @param isSpread false if the rest of the zone already knows it */
  learn(broadcast: Broadcast, isSpread = true): MergeResult {
    const learned = this.#take(broadcast, isSpread);
    if (learned === 'new') this.#parts.counters.newsLearned += 1;
    if (learned === 'known' && broadcast.kind !== 'accused')
      this.#parts.mail.noteReceived(broadcast);
    if (learned === 'stale') this.#parts.counters.newsStale += 1;
    return learned;
  }

  /**
   * Handles the proof of a declined request: a later run uses this member's ID, or a member has
   * changed zone.
   */
  handleProof(proof: Broadcast): void {
    if (proof.kind !== 'alive') return;
    const { horizon, own, roster, duplicateIdentity } = this.#parts;
    const { bootEpochMs, id, zone } = proof.metadata;
    if (id !== own.metadata.id) {
      if (zone !== horizon.zone && roster.get(id) !== undefined) this.learn(proof);
    } else if (bootEpochMs > own.metadata.bootEpochMs) {
      if (this.#deps.keys.verify(proof, proof.lineage)) duplicateIdentity.receive(proof);
    }
  }

  /**
   * Every agent gets this list from the server, so the departures are not broadcast.
   * @returns the members that have left because of it
   */
  setRevoked(ids: ReadonlySet<string>): Member[] {
    const { failureDetector, history, roster } = this.#parts;
    this.#revoked = ids;
    const members = [...ids]
      .flatMap((id) => roster.get(id) ?? [])
      .filter(({ state }) => state !== 'left');
    for (const member of members) {
      const { state } = member;
      failureDetector.close(member);
      member.isRemembered = false;
      roster.change(member, { state: 'left', nowMs: this.#deps.clock.nowMs() });
      history.add(member.broadcast.metadata, 'left', `${state} → left: revoked on the server`);
    }
    return members;
  }

  isRevoked(id: string): boolean {
    return this.#revoked.has(id);
  }

  /** The correction for a stale broadcast. */
  correctionFor(broadcast: Broadcast): Broadcast | undefined {
    const { own, roster } = this.#parts;
    const subject = subjectOf(broadcast);
    if (subject === own.metadata.id) return own.left ?? own.broadcast;
    const member = roster.get(subject);
    return member?.left ?? member?.broadcast;
  }

  #take(broadcast: Broadcast, isSpread: boolean): MergeResult {
    switch (broadcast.kind) {
      case 'alive':
        return this.#alive(broadcast, isSpread);
      case 'left':
        return this.#left(broadcast, isSpread);
      case 'accused':
        return this.#mergeSuspicion(broadcast);
      case 'event':
        return this.#event(broadcast, isSpread);
    }
  }

  #alive(broadcast: MetadataBroadcast, isSpread: boolean): MergeResult {
    const { mail, own, roster } = this.#parts;
    if (broadcast.metadata.id === own.metadata.id) return this.#ofSelf(broadcast);
    if (this.isRevoked(broadcast.metadata.id)) return 'known';
    const known = roster.get(broadcast.metadata.id);
    const isOld = known === undefined ? null : this.#isOld(broadcast, known);
    if (isOld !== null) return isOld;
    const reason = this.#objection(broadcast, known);
    if (reason !== null) return this.#drop(reason);
    if (known === undefined) this.#join(broadcast);
    else this.#update(known, broadcast);
    if (isSpread) mail.spread(broadcast);
    return 'new';
  }

  #ofSelf(broadcast: MetadataBroadcast): MergeResult {
    const { own, duplicateIdentity } = this.#parts;
    const order = compareMetadata(broadcast, own.broadcast);
    // Runs must not share an incarnation, or peers could not distinguish them.
    const isShared = order < 0 && broadcast.metadata.incarnation === own.metadata.incarnation;
    if (order < 0 && !isShared) return 'stale';
    if (order === 0 && Buffer.compare(broadcast.signature, own.broadcast.signature) === 0)
      return 'known';
    if (!this.#deps.keys.verify(broadcast, broadcast.lineage)) return this.#drop('signature');
    duplicateIdentity.receive(broadcast);
    return 'known';
  }

  /** For a member restored from the previous run, its last metadata counts as new. */
  #isOld(broadcast: MetadataBroadcast, known: Member): MergeResult | null {
    const order = compareMetadata(broadcast, known.broadcast);
    if (order < 0) return 'stale';
    if (order === 0) return known.isRemembered ? null : 'known';
    const { left } = known;
    return left !== null && broadcast.metadata.incarnation <= left.incarnation ? 'stale' : null;
  }

  #objection(broadcast: MetadataBroadcast, known: Member | undefined): DropReason | null {
    const { metadata, lineage } = broadcast;
    const { horizon, remoteMembers } = this.#parts;
    if (known === undefined && !horizon.sees(metadata)) return 'zone';
    if (!isProtocolCompatible(metadata)) return 'protocol';
    if (known === undefined && !remoteMembers.hasRoomFor(metadata)) return 'full';
    return this.#deps.keys.verify(broadcast, lineage) ? null : 'signature';
  }

  #join(broadcast: MetadataBroadcast): void {
    const { history, roster } = this.#parts;
    roster.add(new Member(broadcast, this.#deps.clock.nowMs()));
    history.add(broadcast.metadata, 'joined', '');
  }

  #update(member: Member, broadcast: MetadataBroadcast): void {
    const { counters, history, horizon, failureDetector, mail, onMoved, onReturned, roster } =
      this.#parts;
    const { state, isRemembered, broadcast: former } = member;
    failureDetector.close(member);
    member.left = null;
    member.verdict = null;
    member.isRemembered = false;
    const isSeen = horizon.sees(broadcast.metadata);
    const nowMs = this.#deps.clock.nowMs();
    roster.change(member, { broadcast, state: isSeen ? 'alive' : 'left', nowMs });
    if (state === 'suspect') {
      counters.suspicionsRefuted += 1;
      history.add(broadcast.metadata, 'refuted', 'suspect → alive');
    } else if (state !== 'alive' && isSeen && !isRemembered) {
      history.add(broadcast.metadata, 'returned', `${state} → alive`);
    }
    for (const [change, detail] of metadataChanges(former.metadata, broadcast.metadata)) {
      history.add(broadcast.metadata, change, detail);
    }
    // It lost its last incarnation in a power cut. This makes it increment and announce the new
    // run.
    if (isOfTwoRuns(former, broadcast)) mail.send(member.address, { kind: 'broadcasts' }, [former]);
    if (roster.isRemote(member)) onMoved(member);
    else if (state === 'dead') onReturned(member);
  }

  #left(broadcast: LeftBroadcast, isSpread: boolean): MergeResult {
    const { history, failureDetector, mail, own, roster } = this.#parts;
    if (broadcast.id === own.metadata.id) return this.#leftOfSelf(broadcast);
    const member = roster.get(broadcast.id);
    if (member === undefined || member.state === 'left') return 'known';
    if (broadcast.incarnation < member.incarnation) return 'stale';
    // A master key is valid only for its own zone.
    const maySend = broadcast.by === 'itself' || !roster.isRemote(member);
    const isSigned = maySend && this.#deps.keys.verify(broadcast, member.broadcast.lineage);
    if (!isSigned) return this.#drop('signature');
    const { state } = member;
    failureDetector.close(member);
    member.left = broadcast;
    member.isRemembered = false;
    roster.change(member, { state: 'left', nowMs: this.#deps.clock.nowMs() });
    history.add(
      member.broadcast.metadata,
      'left',
      `${state} → left${broadcast.by === 'master' ? ': removed' : ''}`,
    );
    if (isSpread) mail.spread(broadcast);
    return 'new';
  }

  #leftOfSelf(broadcast: LeftBroadcast): MergeResult {
    const { onEvicted, own } = this.#parts;
    if (own.left !== null) return 'known';
    if (broadcast.incarnation < own.metadata.incarnation) return 'stale';
    if (!this.#deps.keys.verify(broadcast, own.broadcast.lineage)) return this.#drop('signature');
    if (broadcast.by === 'master') onEvicted();
    else own.raise(broadcast.incarnation + 1);
    return broadcast.by === 'master' ? 'known' : 'stale';
  }

  #mergeSuspicion(broadcast: SuspectBroadcast): MergeResult {
    const { own, roster, remoteMembers } = this.#parts;
    const { accuser, failure, incarnation, subject } = broadcast.report;
    if (subject === own.metadata.id) return this.#refuteSuspicion(broadcast);
    const member = roster.get(subject);
    const isInferred = failure === 'judged';
    if (accuser === own.metadata.id && !isInferred)
      return this.#handleOwnSuspicion(broadcast, member);
    if (member === undefined || member.isRemembered || incarnation > member.incarnation) {
      return 'behind';
    }
    if (incarnation < member.incarnation || member.state === 'left') return 'stale';
    if (member.state === 'dead') return 'known';
    return isInferred
      ? remoteMembers.handleDeathClaim(member, broadcast)
      : this.#charge(member, broadcast);
  }

  #refuteSuspicion(broadcast: SuspectBroadcast): MergeResult {
    const { own } = this.#parts;
    const { accuser, incarnation } = broadcast.report;
    if (incarnation > own.metadata.incarnation) return 'behind';
    if (incarnation < own.metadata.incarnation) return 'stale';
    return own.refute(incarnation, accuser, this.#lowersLocalHealth(broadcast)) ? 'stale' : 'known';
  }

  /** Any holder of the zone key can write suspicions, so only a witness lowers local health. */
  #lowersLocalHealth(broadcast: SuspectBroadcast): boolean {
    const { limit, roster } = this.#parts;
    const { accuser } = broadcast.report;
    const witness = roster.get(accuser);
    const isProven =
      witness !== undefined && this.#deps.keys.verify(broadcast, witness.broadcast.lineage);
    return isProven && limit.allowHealthPenalty(accuser, this.#deps.clock.nowMs());
  }

  /** A suspicion from this run or the previous one. If obsolete, its sender is corrected. */
  #handleOwnSuspicion({ report }: SuspectBroadcast, member: Member | undefined): MergeResult {
    return member !== undefined && report.incarnation < member.incarnation ? 'stale' : 'known';
  }

  #charge(member: Member, broadcast: SuspectBroadcast): MergeResult {
    const { failureDetector, limit, roster } = this.#parts;
    const { accuser, failure } = broadcast.report;
    // Second-hand suspicions would fill the evidence list and displace first-hand ones.
    if (failure === 'told') return this.#drop('accuser');
    if (member.suspicion?.hasReporter(accuser) || member.suspicion?.isFull) return 'known';
    const witness = roster.get(accuser);
    if (witness === undefined) return 'behind';
    // Ignore suspicions from dead members: an unreachable member may be the isolated one.
    const isAbroad = roster.isRemote(witness) || roster.isRemote(member);
    if (!isPresent(witness.state) || isAbroad) return this.#drop('accuser');
    if (!this.#deps.keys.verify(broadcast, witness.broadcast.lineage))
      return this.#drop('signature');
    const nowMs = this.#deps.clock.nowMs();
    if (!limit.open(accuser, roster.presentCount, nowMs)) return this.#drop('accuser');
    failureDetector.handleSuspicion(member, broadcast);
    return 'new';
  }

  #event(broadcast: EventBroadcast, isSpread: boolean): MergeResult {
    const { events, mail, own, roster } = this.#parts;
    const { from } = broadcast.event;
    if (this.isRevoked(from)) return this.#drop('sender');
    if (events.recognise(broadcast)) return 'known';
    const sender = from === own.metadata.id ? own.broadcast : roster.get(from)?.broadcast;
    if (sender !== undefined && sender.metadata.zone !== own.metadata.zone)
      return this.#drop('zone');
    const reporter = sender === undefined ? UNKNOWN : from;
    if (!events.isWithinQuota(reporter)) return this.#drop('sender');
    // A late joiner may never have known the sender. For a known sender, use its latest key.
    const { lineage } = sender ?? broadcast;
    if (!this.#deps.keys.verify(broadcast, lineage)) return this.#drop('signature');
    events.add(broadcast, reporter);
    if (isSpread) mail.spread(broadcast, RANKS.other);
    return 'new';
  }

  #drop(reason: DropReason): MergeResult {
    this.#parts.counters.dropped[reason] += 1;
    return 'dropped';
  }
}

type Difference = readonly [change: MemberChange['change'], detail: string];

/** User-visible differences between two versions of metadata. */
export function metadataChanges(before: MemberMetadata, after: MemberMetadata): Difference[] {
  const found: Difference[] = [];
  if (before.name !== after.name) found.push(['renamed', `${before.name} → ${after.name}`]);
  if (before.zone !== after.zone) found.push(['zone-changed', `${before.zone} → ${after.zone}`]);
  if (before.isRelay !== after.isRelay) {
    found.push(['relay-changed', after.isRelay ? 'became a relay' : 'is no longer a relay']);
  }
  const without = (groups: readonly string[], others: readonly string[], sign: string) =>
    groups.filter((group) => !others.includes(group)).map((group) => `${sign}${group}`);
  const groups = [
    ...without(after.groups, before.groups, '+'),
    ...without(before.groups, after.groups, '-'),
  ];
  if (groups.length > 0) found.push(['groups-changed', groups.join(', ')]);
  return found;
}
