import { ruleNote } from '@/common/compliance/compliance';
import type { Compliance } from '../compliance';

export interface SyncRevocationDeps {
  readonly generators: Pick<Compliance, 'definitions' | 'enforce' | 'settled'>;
  /** Whether gossip or a list from the server still has the node. */
  readonly isListed: (nodeId: string) => boolean;
}

const SYNCED = ['compliant', 'fixed', 'not-eligible'];

/**
 * Runs the generators that read members, once this agent has dropped a revoked node. The allowlist
 * and any pause apply as in a scheduled run.
 * @returns what DNS or the generated files still wait for; empty if they are current
 */
export async function syncRevocation(
  nodeId: string,
  { generators, isListed }: SyncRevocationDeps,
): Promise<string> {
  if (isListed(nodeId)) return 'it has not received the revocation yet';
  // A run in progress may have read the earlier member list.
  await generators.settled();
  for (const { id, definition, readsMembers } of generators.definitions()) {
    if (readsMembers !== true || definition.mode === 'audit') continue;
    const { state, rules } = await generators.enforce(id);
    if (!SYNCED.includes(state))
      return `generator ${id} is ${state}: ${rules.map(ruleNote).join('; ')}`;
  }
  return '';
}
