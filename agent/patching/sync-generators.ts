import { isHostUp } from '@/agent/cluster/dns/service-catalog';
import type { Compliance } from '@/agent/compliance/compliance';
import type { CompiledRules } from '@/agent/compliance/definitions/compiled-rules';
import type { PauseSwitch } from '@/agent/compliance/safeguards/pause-switch';
import { ruleNote } from '@/common/compliance/compliance';
import type { MemberView } from '@/common/fleet/member';
import { isDrained, isIgnored } from '@/common/fleet/patch';
import type { AgentRequest } from '@/common/protocol/agent-request';

export type SyncRequest = Omit<Extract<AgentRequest, { ask: 'sync-generators' }>, 'ask'>;

const SYNCED = ['compliant', 'fixed', 'not-eligible'];

export interface SyncDeps {
  readonly generators: Pick<Compliance, 'definitions' | 'enforce' | 'settled'>;
  readonly pause: Pick<PauseSwitch, 'reason' | 'despiteFleetPause'>;
  /** The generators that were allowed to drop a member. A changed pack is compiled anew. */
  readonly drainedBy: WeakSet<CompiledRules>;
}

/**
 * Runs the generators that list members, once this agent knows that a member has left or returned.
 * The allowlist and any pause apply as in a scheduled run, with one exception: a fleet pause must not
 * keep a host out of service, so a generator that dropped it may list it again if it is unchanged.
 * @returns what the generated files still wait for; empty if they are current
 */
export async function syncGenerators(
  { nodeId, isDraining, ignore }: SyncRequest,
  deps: SyncDeps,
  members: readonly MemberView[],
  wallMs: number,
): Promise<string> {
  const { generators, pause, drainedBy } = deps;
  const affected = generators.definitions().filter(({ id, definition, listsMembers }) => {
    return listsMembers === true && definition.mode !== 'audit' && !isIgnored(id, ignore);
  });
  const member = members.find(({ metadata }) => metadata.id === nodeId);
  if (affected.length === 0 || member === undefined) return '';
  if (isDraining && pause.reason() === undefined) for (const one of affected) drainedBy.add(one);
  const isListed = isHostUp(member, wallMs) && !isDrained(member.metadata.groups);
  if (isListed === isDraining) return 'it expects the change by gossip';
  // A run in progress may have read the earlier member list.
  await generators.settled();
  return enforceAll(affected, !isDraining, deps);
}

async function enforceAll(
  affected: readonly CompiledRules[],
  isReturn: boolean,
  { generators, pause, drainedBy }: SyncDeps,
): Promise<string> {
  for (const generator of affected) {
    const enforce = () => generators.enforce(generator.id);
    const isUnchanged = drainedBy.has(generator) && generators.definitions().includes(generator);
    const { state, rules } = await (isReturn && isUnchanged
      ? pause.despiteFleetPause(enforce)
      : enforce());
    if (!SYNCED.includes(state))
      return `generator ${generator.id} is ${state}: ${rules.map(ruleNote).join('; ')}`;
  }
  return '';
}
