import { AppError } from '@/common/base/errors';
import { OTHER_PACKS_ROLLOUT, type PackPush } from '@/common/packs/pack-revision';
import { isOpen, type RolloutState } from '@/common/packs/rollout';
import { frozenBy } from '@/common/packs/rollout-policy';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { mayUsePack } from '../pack-limit';
import { findRolloutPacks } from './authorise-rollout';
import { listRollouts, type StoredRollout, wasFullyDeployed } from './rollout-store';
import { hasPolicyExceptions, readPolicyFor } from './token-policy';

interface Wanted extends Pick<PackPush, 'scope' | 'rollout'> {
  /** The restored revision; null for new content. */
  readonly former: number | null;
  /** The caller deploys it beside the open rollout. */
  readonly isBesideRollout: boolean;
  readonly by: Actor;
}

/**
 * Checks whether a revision may be pushed. One user can restore a fully deployed revision at any
 * time, but a pipeline's token cannot.
 * @returns the rollout's initial state
 * @throws {AppError} CONFLICT with the cause and the fix
 */
export async function admit(
  sql: Sql,
  { scope, rollout, former, isBesideRollout, by }: Wanted,
  nowMs: number,
): Promise<RolloutState> {
  const [last] = await listRollouts(sql, scope, 1);
  if (last !== undefined && isOpen(last.state) && !isBesideRollout)
    throw await rolloutConflict(sql, last, by);
  const policy = await readPolicyFor(sql, by);
  if (rollout !== undefined) return policy.needsApproval ? 'waiting' : 'running';
  if (former !== null && hasPolicyExceptions(by) && (await wasFullyDeployed(sql, scope, former)))
    return 'running';
  if (policy.needsApproval) {
    const message = 'Deployments require approval by a second user. Push in waves (--waves).';
    throw new AppError('CONFLICT', message);
  }
  const frozen = frozenBy(policy, nowMs);
  if (frozen === undefined) return 'running';
  const message = `Packs are ${frozen}: push in waves (--waves) to start after the freeze.`;
  throw new AppError('CONFLICT', message);
}

export async function rolloutConflict(
  sql: Sql,
  rollout: StoredRollout,
  by: Actor | 'server',
): Promise<AppError> {
  const { revision, scope } = rollout;
  const packs = await findRolloutPacks(sql, rollout);
  if (by !== 'server' && packs.length > 0 && !packs.some((pack) => mayUsePack(by, pack))) {
    const message = `Revision ${revision} for ${scope} is being rolled out for other packs: ${packs.join(', ')}. Try again when it has ended, or add --wait to deploy after it.`;
    return new AppError('CONFLICT', message, { reasonCode: OTHER_PACKS_ROLLOUT });
  }
  const message = `Revision ${revision} for ${scope} is being rolled out. Wait for it to finish, or end it now under Deployments or with "opsbro packs rollout finish" or "abort". Until then, only monitoring changes to other files can be deployed.`;
  return new AppError('CONFLICT', message);
}
