import { AppError } from '@/common/base/errors';
import type { PackPush } from '@/common/packs/pack-revision';
import { isOpen, type RolloutState } from '@/common/packs/rollout';
import { frozenBy } from '@/common/packs/rollout-policy';
import type { Sql } from '@/server/db/database';
import { listRollouts, readPolicy, type StoredRollout, wasFullyDeployed } from './rollout-store';

interface Wanted extends Pick<PackPush, 'scope' | 'rollout'> {
  /** The restored revision; null for new content. */
  readonly former: number | null;
  /** The caller deploys it beside the open rollout. */
  readonly isBesideRollout: boolean;
}

/**
 * Checks whether a revision may be pushed. One user can restore a fully deployed revision at any
 * time.
 * @returns the rollout's initial state
 * @throws {AppError} CONFLICT with the cause and the fix
 */
export async function admit(
  sql: Sql,
  { scope, rollout, former, isBesideRollout }: Wanted,
  nowMs: number,
): Promise<RolloutState> {
  const [last] = await listRollouts(sql, scope, 1);
  if (last !== undefined && isOpen(last.state) && !isBesideRollout) throw rolloutConflict(last);
  const policy = await readPolicy(sql);
  if (rollout !== undefined) return policy.needsApproval ? 'waiting' : 'running';
  if (former !== null && (await wasFullyDeployed(sql, scope, former))) return 'running';
  if (policy.needsApproval) {
    const message = 'Deployments require approval by a second user. Push in waves (--waves).';
    throw new AppError('CONFLICT', message);
  }
  const frozen = frozenBy(policy, nowMs);
  if (frozen === undefined) return 'running';
  const message = `Packs are ${frozen}: push in waves (--waves) to start after the freeze.`;
  throw new AppError('CONFLICT', message);
}

export function rolloutConflict({ revision, scope }: StoredRollout): AppError {
  const message = `Revision ${revision} for ${scope} is being rolled out. Wait for it to finish, or end it now in Packs → Deployments or with "opsbro packs rollout finish" or "abort". Until then, only monitoring changes to other files can be deployed.`;
  return new AppError('CONFLICT', message);
}
