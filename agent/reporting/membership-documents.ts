import type { Membership } from '@/agent/cluster/gossip/membership';
import type { MemberState, MemberView } from '@/common/fleet/member';
import {
  GONE_REPORTED_MAX,
  type GoneMember,
  MEMBERS_SEEN_MAX,
  type MemberSeen,
  type MembersSeen,
  type ReportedMembership,
  type ReportedRoundTrips,
  ROUND_TRIPS_REPORTED_MAX,
  STATES_REPORTED_MAX,
} from '@/common/fleet/reported-membership';
import { RESPONSE_LENGTH_MAX } from '@/common/protocol/agent-request';
import { DOCUMENT_LENGTH_MAX } from '@/common/protocol/node-document';

/** In characters. Leaves room for the rest of the document or response. */
const GONE_LENGTH_MAX = DOCUMENT_LENGTH_MAX / 2;
const SUSPICIONS_MAX = 4;
const REPORTED_HELPERS_MAX = 4;
const SEEN_LENGTH_MAX = RESPONSE_LENGTH_MAX - 2_000;

/**
 * This agent's view of its zone, plus known dead members of other zones; off without gossip. A
 * member that left another zone may have moved.
 */
export function membershipDocument(membership: Membership | undefined): ReportedMembership {
  if (membership === undefined) return { gossip: 'off' };
  const { metadata } = membership.self;
  const members = membership.members();
  const isOfZone = (member: MemberView) => member.metadata.zone === metadata.zone;
  const gone = members
    .filter((member) => (isOfZone(member) ? member.state !== 'alive' : member.state === 'dead'))
    .sort((a, b) => b.sinceMs - a.sinceMs);
  return {
    gossip: 'on',
    zone: metadata.zone,
    isRelay: metadata.isRelay,
    incarnation: metadata.incarnation,
    addresses: metadata.addresses,
    digest: membership.digest(),
    counts: countsOf(members.filter(isOfZone)),
    states: statesOf(gone),
    gone: fitting(gone.slice(0, GONE_REPORTED_MAX).flatMap(goneOf), GONE_LENGTH_MAX),
  };
}

/** The members that this agent reached directly since the given time, most recent first. */
export function roundTripsDocument(
  membership: Membership | undefined,
  sinceWallMs: number,
): ReportedRoundTrips {
  const lastSeen = (membership?.members() ?? [])
    .filter(({ heardMs, state }) => state === 'alive' && (heardMs ?? 0) >= sinceWallMs)
    .sort((a, b) => (b.heardMs ?? 0) - (a.heardMs ?? 0));
  const reported = lastSeen.flatMap(({ metadata, roundTripMs }) =>
    roundTripMs === null ? [] : [[metadata.id, rounded(roundTripMs)] as const],
  );
  return { ms: Object.fromEntries(reported.slice(0, ROUND_TRIPS_REPORTED_MAX)) };
}

/** The member list for a request. If it is too long, live members are omitted first. */
export function membersSeenBy(membership: Membership): MembersSeen {
  const members = membership.members();
  const isAlive = ({ state }: MemberView) => Number(state === 'alive');
  const worstFirst = [...members].sort((a, b) => isAlive(a) - isAlive(b));
  const shown = fitting(worstFirst.slice(0, MEMBERS_SEEN_MAX).map(seenOf), SEEN_LENGTH_MAX);
  return {
    digest: membership.digest(),
    members: shown,
    leftOut: members.length - shown.length,
  };
}

/** The longest prefix that fits as JSON. */
function fitting<Item>(items: readonly Item[], lengthMax: number): Item[] {
  let length = 0;
  const end = items.findIndex((item) => {
    length += JSON.stringify(item).length + 1;
    return length > lengthMax;
  });
  return items.slice(0, end === -1 ? items.length : end);
}

function goneOf({ metadata, state, sinceMs, accusations }: MemberView): GoneMember[] {
  if (state === 'alive') return [];
  const { id, name, zone, incarnation } = metadata;
  const reported = accusations
    .slice(0, SUSPICIONS_MAX)
    .map((one) => ({ ...one, helpers: one.helpers.slice(0, REPORTED_HELPERS_MAX) }));
  return [{ id, name, zone, state, sinceMs, incarnation, accusations: reported }];
}

function statesOf(gone: readonly MemberView[]) {
  const shown = gone.slice(0, STATES_REPORTED_MAX);
  const idsOf = (state: MemberState) =>
    shown.filter((one) => one.state === state).map(({ metadata }) => metadata.id);
  return { suspect: idsOf('suspect'), dead: idsOf('dead'), left: idsOf('left') };
}

function seenOf({ metadata, state, sinceMs, roundTripMs, heardMs, accusations }: MemberView) {
  const { id, name, zone, incarnation } = metadata;
  const reporters = accusations.slice(0, 8).map(({ accuser }) => accuser);
  return {
    id,
    name,
    zone,
    incarnation,
    state,
    sinceMs,
    heardMs,
    accusers: reporters,
    roundTripMs: roundTripMs === null ? null : rounded(roundTripMs),
  } satisfies MemberSeen;
}

function countsOf(members: readonly MemberView[]): Record<MemberState, number> {
  const counts = { alive: 0, suspect: 0, dead: 0, left: 0 };
  for (const { state } of members) counts[state] += 1;
  return counts;
}

/** To a hundredth of a millisecond. */
function rounded(ms: number): number {
  return Math.round(ms * 100) / 100;
}
