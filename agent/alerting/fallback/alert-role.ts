import type { MemberView } from '@/common/fleet/member';
import { type NotifierRanking, notifierRanking } from './notifier-ranking';

/** What an agent has to do with alerts now. `rest`: its server does all, or nobody can tell anybody. */
export type AlertRole =
  | { readonly is: 'rest' }
  /** Says what is wrong on its node to the one who tells people. */
  | { readonly is: 'say'; readonly to: string }
  /** @property isWhole of all members, not only of itself */
  | { readonly is: 'tell'; readonly isWhole: boolean };

export interface RoleInputs {
  /** No server has answered for long enough, or there is none. */
  readonly isAlone: boolean;
  readonly hasServer: boolean;
  /** It has channels. */
  readonly canTell: boolean;
  readonly selfId: string;
  /** Of its zone; none for an agent that does not gossip. */
  readonly members: readonly Pick<MemberView, 'card' | 'state'>[];
}

/** Members that see the same agree, so that one alone tells. */
export function alertRole(signs: RoleInputs): AlertRole {
  const { isAlone, hasServer, canTell, selfId, members } = signs;
  if (!isAlone) return { is: 'rest' };
  if (members.length === 0) return canTell ? { is: 'tell', isWhole: true } : { is: 'rest' };
  const order = notifierRanking(members);
  // A server tells of the others, and knows nothing of one that has none.
  if (order.isServed)
    return canTell && !hasServer ? { is: 'tell', isWhole: false } : { is: 'rest' };
  const [first] = order.ids;
  if (first === undefined) return { is: 'rest' };
  return first === selfId ? { is: 'tell', isWhole: true } : { is: 'say', to: first };
}

/** How many know what people were told, besides the one who tells. */
export const STANDBY_COUNT = 2;

/** Who goes on when this agent is gone. */
export function standbysOf({ ids }: NotifierRanking, selfId: string): readonly string[] {
  return ids.filter((id) => id !== selfId).slice(0, STANDBY_COUNT);
}
