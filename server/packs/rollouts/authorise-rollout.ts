import { AppError } from '@/common/base/errors';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { hasAreaScope } from '@/server/platform/policy';
import { authorisePacks, packOfFile } from '../pack-limit';
import { findChanged } from '../revision-store';
import { findChangedSecrets } from '../secrets/secret-impacts';
import { firstRevisionOf, type StoredRollout } from './rollout-store';

/** The packs whose files or secrets a rollout changes. */
export async function findRolloutPacks(sql: Sql, rollout: StoredRollout): Promise<string[]> {
  const first = firstRevisionOf(rollout);
  const files = await findChanged(sql, rollout.scope, first);
  const secrets = await findChangedSecrets(sql, rollout.scope, first);
  return [...new Set([...files.map(packOfFile), ...secrets.map(({ pack }) => pack)])].sort();
}

/**
 * A token controls the rollouts that it started. Others need the scope `rollouts:write`, and must
 * be within the packs that it is limited to.
 * @throws {AppError} FORBIDDEN
 */
export async function authoriseRollout(sql: Sql, rollout: StoredRollout, by: Actor): Promise<void> {
  const { source } = by;
  if (source.kind !== 'token' || source.tokenId === rollout.tokenId) return;
  if (!hasAreaScope(source.scopes, 'rollouts', 'write')) {
    const message = `The token "${source.name}" did not start the rollout of revision ${rollout.revision}. Controlling it needs the scope rollouts:write.`;
    throw new AppError('FORBIDDEN', message);
  }
  authorisePacks(by, await findRolloutPacks(sql, rollout));
}
