import type { MemberMetadata, MemberView } from '@/common/fleet/member';

/** Relays per zone, so that one may fail. */
export const RELAYS = 2;

/** An agent's relay setting. */
export type RelayPreference = 'auto' | 'always' | 'never';

/**
 * The relay fields of member metadata. Configured relays are not elected, so only candidates set
 * `canRelay`.
 * @param isElected whether `electRelays` selects it
 */
export function relayFacts(
  preference: RelayPreference,
  isElected: boolean,
): Pick<MemberMetadata, 'isRelay' | 'canRelay'> {
  if (preference === 'always') return { isRelay: true, canRelay: false };
  return { isRelay: preference === 'auto' && isElected, canRelay: preference === 'auto' };
}

/**
 * Deterministically elects two relays: configured ones, then current ones, then by the hash of zone
 * and ID. A suspected relay stays, and a restarted one does not reclaim its place. If no relay
 * reaches the server, the first member that does is added to forward reports.
 * @param members of one zone, including this agent
 */
export function electRelays(
  members: readonly Pick<MemberView, 'metadata' | 'state'>[],
): readonly string[] {
  const present = members.filter(({ state }) => state === 'alive' || state === 'suspect');
  const fixed = present.filter(({ metadata }) => metadata.isRelay && !metadata.canRelay);
  const needed = Math.max(0, RELAYS - fixed.length);
  const candidates = present
    .filter(({ metadata, state }) => metadata.canRelay && (metadata.isRelay || state === 'alive'))
    .map(({ metadata }) => ({ ...metadata, rank: rankOf(metadata) }))
    .sort((one, other) => Number(other.isRelay) - Number(one.isRelay) || byRank(one, other));
  const elected = [...fixed.map(({ metadata }) => metadata), ...candidates.slice(0, needed)];
  const guide = candidates.find(({ reachesServer }) => reachesServer);
  if (guide !== undefined && !elected.some(({ reachesServer }) => reachesServer)) {
    elected.splice(Math.max(fixed.length, RELAYS - 1), 1, guide);
  }
  return elected.map(({ id }) => id).sort();
}

interface Ranked {
  readonly id: string;
  readonly rank: number;
}

function byRank(one: Ranked, other: Ranked): number {
  if (one.rank !== other.rank) return one.rank - other.rank;
  return one.id < other.id ? -1 : 1;
}

/** FNV-1a over zone and id, so that no node is first in every zone that it is moved to. */
export function rankOf({ zone, id }: Pick<MemberMetadata, 'zone' | 'id'>): number {
  let hash = 0x81_1c_9d_c5;
  for (const request of `${zone} ${id}`) {
    hash = Math.imul(hash ^ (request.codePointAt(0) ?? 0), 0x01_00_01_93);
  }
  return hash >>> 0;
}
