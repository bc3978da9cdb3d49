import type { MemberView } from '@/common/fleet/member';
import { type NotifierRanking, notifierRanking } from './notifier-ranking';

/** An agent's current alerting role. `rest`: the server notifies, or no member can. */
export type AlertRole =
  | { readonly is: 'rest' }
  /** Reports its node's problems to the notifier. */
  | { readonly is: 'say'; readonly to: string; readonly isLeftOut?: true }
  /**
   * @property isWhole notifies for all members, not only for itself
   * @property leftOutIds notifies only of these members' checks, beside a working server
   */
  | { readonly is: 'tell'; readonly isWhole: boolean; readonly leftOutIds?: readonly string[] };

export interface RoleInputs {
  /** The server has been unreachable for long enough, or none is configured. */
  readonly isAlone: boolean;
  readonly hasServer: boolean;
  /** The server works, but not for this agent. */
  readonly isLeftOut?: boolean;
  /** Such members that have no channels of their own. */
  readonly leftOutPeerIds?: readonly string[];
  /** This agent has notification channels. */
  readonly canNotify: boolean;
  readonly selfId: string;
  /** The members of its zone; empty without gossip. */
  readonly members: readonly Pick<MemberView, 'metadata' | 'state'>[];
}

/** Deterministic, so members with the same view choose the same notifier. */
export function alertRole(signs: RoleInputs): AlertRole {
  const { isAlone, hasServer, canNotify, selfId, members } = signs;
  if (!isAlone || signs.isLeftOut) return roleBesideServer(signs);
  if (members.length === 0) return canNotify ? { is: 'tell', isWhole: true } : { is: 'rest' };
  const order = notifierRanking(members);
  // A server notifies for its own nodes, but does not know a standalone one.
  if (order.isServed)
    return canNotify && !hasServer ? { is: 'tell', isWhole: false } : { is: 'rest' };
  const [first] = order.ids;
  if (first === undefined) return { is: 'rest' };
  return first === selfId ? { is: 'tell', isWhole: true } : { is: 'say', to: first };
}

function roleBesideServer(inputs: RoleInputs): AlertRole {
  const { isLeftOut, leftOutPeerIds = [], canNotify, selfId, members } = inputs;
  const leftOutIds = [...(isLeftOut ? [selfId] : []), ...leftOutPeerIds];
  if (canNotify && leftOutIds.length > 0) return { is: 'tell', isWhole: false, leftOutIds };
  const [to] = isLeftOut ? notifierRanking(members).ids : [];
  return to === undefined ? { is: 'rest' } : { is: 'say', to, isLeftOut: true };
}

/** Members besides the notifier that hold a copy of the notification log. */
export const STANDBY_COUNT = 2;

/** The members that take over if this agent fails. */
export function standbysOf({ ids }: NotifierRanking, selfId: string): readonly string[] {
  return ids.filter((id) => id !== selfId).slice(0, STANDBY_COUNT);
}
