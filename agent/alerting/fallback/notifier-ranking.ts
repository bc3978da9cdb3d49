import { rankOf } from '@/agent/cluster/gossip/relay-election';
import type { MemberView } from '@/common/fleet/member';

/** The members of a zone that can send notifications. */
export interface NotifierRanking {
  /** A member reaches a server, so only that server notifies. */
  readonly isServed: boolean;
  /** Those that can, the first of them does: the next one takes over when it is gone. */
  readonly ids: readonly string[];
}

/**
 * Every member finds the same order out of the list that it has, by a hash of zone and id. A suspect
 * keeps its place until it is dead.
 * @param members of one zone
 */
export function notifierRanking(
  members: readonly Pick<MemberView, 'card' | 'state'>[],
): NotifierRanking {
  const notifiers = members
    .filter(({ state }) => state === 'alive' || state === 'suspect')
    .filter(({ card }) => card.teller !== 'none')
    .map(({ card }) => ({ id: card.id, teller: card.teller, rank: rankOf(card) }))
    .sort((one, other) => one.rank - other.rank || (one.id < other.id ? -1 : 1));
  return {
    isServed: notifiers.some(({ teller }) => teller === 'served'),
    ids: notifiers.map(({ id }) => id),
  };
}
