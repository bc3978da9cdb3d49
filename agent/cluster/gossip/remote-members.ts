import type { MemberMetadata } from '@/common/fleet/member';
import type { SuspectBroadcast } from './broadcast';
import type { MergeResult } from './broadcast-merger';
import type { DropReason, GossipCounters } from './counters';
import { RANKS } from './dissemination';
import type { FailureAnnouncer } from './failure-announcer';
import type { GossipDeps } from './gossip-deps';
import type { History } from './history';
import type { Member } from './member';
import type { PacketSender } from './packet-sender';
import type { Roster } from './roster';
import type { SuspicionLimit } from './suspicion-limit';
import type { ZoneVisibility } from './zone-visibility';

/**
 * The share of the member list available to other zones, so that they cannot displace local
 * members.
 */
const SHARE_MAX = 1 / 2;

interface RemoteMembersParts {
  readonly horizon: ZoneVisibility;
  readonly roster: Roster;
  readonly mail: PacketSender;
  readonly limit: SuspicionLimit;
  readonly history: History;
  readonly counters: GossipCounters;
  readonly verdicts: FailureAnnouncer;
}

/**
 * Members of other zones are never probed here. Their state follows the latest metadata, leave or
 * relay statement, regardless of arrival order.
 */
export class RemoteMembers {
  readonly #deps: GossipDeps;
  readonly #parts: RemoteMembersParts;

  constructor(deps: GossipDeps, parts: RemoteMembersParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  hasRoomFor({ zone }: MemberMetadata): boolean {
    const { horizon, roster } = this.#parts;
    const { membersMax } = this.#deps.config;
    const isRemote = zone !== horizon.zone;
    if (isRemote && roster.remoteCount >= membersMax * SHARE_MAX) return false;
    return roster.size < membersMax;
  }

  /** Handles a relay's statement that a member of its zone is dead at the known incarnation. */
  handleDeathClaim(member: Member, broadcast: SuspectBroadcast): MergeResult {
    const { limit, mail, roster } = this.#parts;
    if (!roster.isRemote(member)) {
      // Another zone considers a local member dead. Forward the claim so that it can refute it.
      mail.send(member.address, { kind: 'broadcasts' }, [broadcast]);
      return 'known';
    }
    const { accuser } = broadcast.report;
    const witness = roster.get(accuser);
    if (witness === undefined) return 'behind';
    const { canRelay, isRelay, zone } = witness.broadcast.metadata;
    // The statement stays valid even if its sender is no longer a relay.
    if (!(isRelay || canRelay) || !this.#mayReportOn(zone, member)) return this.#drop('accuser');
    if (!this.#deps.keys.verify(broadcast, witness.broadcast.lineage))
      return this.#drop('signature');
    const isTrusted = limit.allowDeathClaim(accuser, roster.size, this.#deps.clock.nowMs());
    return isTrusted ? this.#end(member, broadcast) : this.#drop('accuser');
  }

  /** Declares a member gone because its zone is unreachable or no longer lists it. */
  declareGone(member: Member): void {
    this.#end(member, this.#parts.verdicts.declareGone(member.broadcast.metadata));
  }

  /**
   * Applies a new zone hierarchy: hidden members are gone, and members that are visible again
   * return.
   */
  refreshVisibility(): void {
    const { horizon, roster } = this.#parts;
    const nowMs = this.#deps.clock.nowMs();
    for (const member of [...roster.all()]) {
      if (!roster.isRemote(member) || member.left !== null || member.state === 'dead') continue;
      if (member.verdict !== null) continue;
      const state = horizon.sees(member.broadcast.metadata) ? 'alive' : 'left';
      if (state !== member.state) roster.change(member, { state, nowMs });
    }
  }

  /**
   * A zone may report on itself and its descendants to all zones, but on its ancestors only to
   * itself and its descendants.
   */
  #mayReportOn(zone: string, { broadcast }: Member): boolean {
    const { horizon } = this.#parts;
    return horizon.isWithin(zone, broadcast.metadata.zone) || horizon.isWithin(zone, horizon.zone);
  }

  #end(member: Member, broadcast: SuspectBroadcast): MergeResult {
    const { counters, history, horizon, mail, roster } = this.#parts;
    const { metadata } = member.broadcast;
    const witness = roster.get(broadcast.report.accuser)?.broadcast.metadata.zone ?? horizon.zone;
    // A child zone cannot distinguish a dead relay from one that stepped down, so it is only
    // hidden.
    const isDead = horizon.isWithin(witness, metadata.zone);
    member.verdict = broadcast;
    roster.change(member, { state: isDead ? 'dead' : 'left', nowMs: this.#deps.clock.nowMs() });
    if (isDead) {
      counters.deaths += 1;
      const isOfItsZone = witness === metadata.zone;
      const reason = isOfItsZone ? 'reported by a zone relay' : 'no zone relay is reachable';
      history.add(metadata, 'died', `alive → dead: ${reason}`, [broadcast]);
    }
    mail.spread(broadcast, RANKS.suspicion);
    return 'new';
  }

  #drop(reason: DropReason): MergeResult {
    this.#parts.counters.dropped[reason] += 1;
    return 'dropped';
  }
}
