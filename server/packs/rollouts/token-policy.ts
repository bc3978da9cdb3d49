import { AppError } from '@/common/base/errors';
import { frozenBy, type RolloutPolicy } from '@/common/packs/rollout-policy';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { hasRuleScope } from '@/server/platform/policy';
import { packLimitOf } from '../pack-limit';
import { readPolicy } from './rollout-store';

export function tokenNeedsApproval({ source }: Actor): boolean {
  return source.kind === 'token' && source.needsApproval === true;
}

/** The rollout policy, with the approval that the actor's token requires. */
export async function readPolicyFor(sql: Sql, by: Actor): Promise<RolloutPolicy> {
  const policy = await readPolicy(sql);
  return { ...policy, needsApproval: policy.needsApproval || tokenNeedsApproval(by) };
}

/**
 * Whether the actor may roll back or change a secret at once, despite a freeze or a required
 * approval. These exceptions are for emergencies, so a token that deploys rules or has limits gets
 * none.
 */
export function hasPolicyExceptions(by: Actor): boolean {
  return (
    !hasRuleScope(by.source, 'rules:deploy') &&
    !tokenNeedsApproval(by) &&
    packLimitOf(by) === undefined
  );
}

/**
 * Checks a change of a secret that takes effect without a rollout.
 * @param advice the alternative, as a sentence
 * @throws {AppError} CONFLICT during a freeze, or if approval is required
 */
export async function admitSecretChange(
  sql: Sql,
  by: Actor,
  nowMs: number,
  advice: string,
): Promise<void> {
  if (hasPolicyExceptions(by)) return;
  const policy = await readPolicyFor(sql, by);
  const frozen = frozenBy(policy, nowMs);
  if (!policy.needsApproval && frozen === undefined) return;
  const why = policy.needsApproval
    ? 'Deployments require approval by a second user'
    : `Packs are ${frozen}`;
  throw new AppError('CONFLICT', `${why}, so this token cannot change a secret at once. ${advice}`);
}
