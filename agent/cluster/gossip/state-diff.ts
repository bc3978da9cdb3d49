import { isPresent } from './broadcast';
import type { Member } from './member';
import type { Broadcast, MemberStatus } from './message';
import type { Roster } from './roster';
import { bucketOf } from './status-hash';

/** The differences between the local member list and a peer's. */
export interface StateDiff {
  /** What the peer lacks, metadata first. */
  readonly broadcasts: readonly Broadcast[];
  /** Dead at the peer but not here; to be probed. */
  readonly doubted: readonly Member[];
  /** Dead here but not at the peer; possibly alive. */
  readonly revived: readonly Member[];
}

/** @param theirs all of the peer's statuses in `buckets` */
export function stateDiffTo(
  theirs: readonly MemberStatus[],
  buckets: readonly number[],
  roster: Roster,
): StateDiff {
  const statuses = new Map(theirs.map((status) => [status.id, status]));
  const seen = ({ id }: Member) => statuses.get(id);
  const members = [...membersIn(buckets, roster)];
  const own = members.filter((member) => !roster.isRemote(member));
  const remoteMembers = members.filter((member) => roster.isRemote(member));
  return {
    broadcasts: [
      ...own.flatMap((member) => lackedOf(member, seen(member)) ?? []),
      ...remoteMembers.flatMap((one) => remoteBroadcast(one, seen(one), one.left ?? one.verdict)),
      ...own.flatMap((member) => openSuspicionsOf(member, seen(member))),
      // The peer may remember them from its last run and would consider them dead.
      ...own.flatMap((member) => (seen(member) === undefined ? (member.left ?? []) : [])),
    ],
    doubted: own.filter((member) => seen(member)?.state === 'dead' && isUndecided(member)),
    revived: own.filter((member) => isPresent(seen(member)?.state) && member.state === 'dead'),
  };
}

/**
 * The latest signed broadcast about a member of another zone.
 * @param signedLeave the proof that it is gone, if any
 */
export function remoteBroadcast(
  member: Member,
  status: MemberStatus | undefined,
  signedLeave: Broadcast | null,
): readonly Broadcast[] {
  const isUp = isPresent(member.state);
  if (status === undefined) return isUp ? [member.broadcast] : [];
  const isDeadToBoth = member.state === 'dead' && status.state === 'dead';
  if (isDeadToBoth || status.incarnation > member.incarnation) return [];
  const proof = isUp || signedLeave === null ? [] : [signedLeave];
  if (status.incarnation < member.incarnation) return [member.broadcast, ...proof];
  return isPresent(status.state) ? proof : [];
}

/** Without the evidence, a dead member's metadata would revive it at the peer. */
export function withEvidence(broadcast: Broadcast, roster: Roster): readonly Broadcast[] {
  const member = broadcast.kind === 'alive' ? roster.get(broadcast.metadata.id) : undefined;
  return member?.state === 'dead' ? [broadcast, ...(member.suspicion?.reports ?? [])] : [broadcast];
}

/** The member has at most one suspicion here. */
function isUndecided({ state, suspicion }: Member): boolean {
  return state === 'alive' || (state === 'suspect' && suspicion?.reports.length === 1);
}

/** The suspicions that are open here and not resolved at the peer. */
function openSuspicionsOf(
  { state, suspicion }: Member,
  status: MemberStatus | undefined,
): readonly Broadcast[] {
  const isOpen = state === 'suspect' && status?.state !== 'dead';
  return isOpen ? (suspicion?.reports ?? []) : [];
}

/** The members in `buckets`, except those not seen during this run. */
export function statusesIn(buckets: readonly number[], roster: Roster): MemberStatus[] {
  return [...membersIn(buckets, roster)].map((member) => member.status);
}

function* membersIn(buckets: readonly number[], roster: Roster): Iterable<Member> {
  // Skip the scan in the steady state, where nothing differs.
  if (buckets.length === 0) return;
  const wanted = new Set(buckets);
  for (const member of roster.all()) {
    if (!member.isRemembered && wanted.has(bucketOf(member.id))) yield member;
  }
}

/**
 * Omits departed members, and dead ones that the peer never knew. Newer metadata of a dead member
 * is sent, because it may be the peer's own from before a state loss, unless the peer also
 * considers it dead and would revive it.
 */
function lackedOf(member: Member, status: MemberStatus | undefined): Broadcast | undefined {
  if (status === undefined) return isPresent(member.state) ? member.broadcast : undefined;
  if (member.state === 'left') {
    const isNewer = status.state === 'left' || status.incarnation > member.incarnation;
    return isNewer ? undefined : (member.left ?? member.broadcast);
  }
  if (member.state === 'dead' && status.state === 'dead') return undefined;
  return member.incarnation > status.incarnation ? member.broadcast : undefined;
}
