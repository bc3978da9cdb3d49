import { rankOf } from '@/agent/cluster/gossip/relay-election';
import type { MemberView } from '@/common/fleet/member';

/** The members of a zone that can send notifications. */
export interface NotifierRanking {
  /** A member reaches a server, so only that server notifies. */
  readonly isServed: boolean;
  /** Eligible members in failover order. The first is the notifier. */
  readonly ids: readonly string[];
}

/**
 * Ranks by a hash of zone and ID, so every member derives the same order from its own list. A
 * suspect keeps its rank until it is dead.
 * @param members the members of one zone
 */
export function notifierRanking(
  members: readonly Pick<MemberView, 'metadata' | 'state'>[],
): NotifierRanking {
  const notifiers = members
    .filter(({ state }) => state === 'alive' || state === 'suspect')
    .filter(({ metadata }) => metadata.teller !== 'none')
    .map(({ metadata }) => ({ id: metadata.id, teller: metadata.teller, rank: rankOf(metadata) }))
    .sort((one, other) => one.rank - other.rank || (one.id < other.id ? -1 : 1));
  return {
    isServed: notifiers.some(({ teller }) => teller === 'served'),
    ids: notifiers.map(({ id }) => id),
  };
}
