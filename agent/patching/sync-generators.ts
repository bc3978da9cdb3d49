import type { Compliance } from '@/agent/compliance/compliance';
import { ruleNote } from '@/common/compliance/compliance';
import type { MemberView } from '@/common/fleet/member';
import { DRAINING_GROUP, isIgnored } from '@/common/fleet/patch';
import type { AgentRequest } from '@/common/protocol/agent-request';

export type SyncRequest = Omit<Extract<AgentRequest, { ask: 'sync-generators' }>, 'ask'>;

const SYNCED = ['compliant', 'fixed', 'not-eligible'];

/**
 * Runs the generators that list members, once this agent knows that a member has left or returned.
 * The allowlist and any pause apply as in a scheduled run.
 * @returns what the generated files still wait for; empty if they are current
 */
export async function syncGenerators(
  { nodeId, isDraining, ignore }: SyncRequest,
  generators: Pick<Compliance, 'definitions' | 'enforce' | 'settled'>,
  members: readonly MemberView[],
): Promise<string> {
  const affected = generators.definitions().filter(({ id, definition, listsMembers }) => {
    return listsMembers === true && definition.mode !== 'audit' && !isIgnored(id, ignore);
  });
  const member = members.find(({ metadata }) => metadata.id === nodeId);
  if (affected.length === 0 || member === undefined) return '';
  const isUp = member.state === 'alive' || member.state === 'suspect';
  const isListed = isUp && !member.metadata.groups.includes(DRAINING_GROUP);
  if (isListed === isDraining) return 'it expects the change by gossip';
  // A run in progress may have read the earlier member list.
  await generators.settled();
  for (const { id } of affected) {
    const { state, rules } = await generators.enforce(id);
    if (!SYNCED.includes(state))
      return `generator ${id} is ${state}: ${rules.map(ruleNote).join('; ')}`;
  }
  return '';
}
