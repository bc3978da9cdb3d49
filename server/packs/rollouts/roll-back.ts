import type { SecretStore } from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { type CommitTools, commitRevision, restoring } from '../commit-revision';
import { findRestorable, restoreSecrets } from '../secrets/replaced-secrets';
import type { StoredRollout } from './rollout-store';

/** The reason for a rollback and its author. */
interface RollbackRequest {
  readonly reason: string;
  readonly by: Actor | 'server';
}

/**
 * Deploys the previous content to all nodes as a new revision, because agents reject older ones.
 */
export async function rollBack(
  sql: Sql,
  tools: CommitTools & { readonly secrets: SecretStore },
  { scope, base, revision, superseded }: StoredRollout,
  { reason, by }: RollbackRequest,
): Promise<number> {
  const former = base === 0 ? 'nothing' : `revision ${base}`;
  const number = await commitRevision(sql, tools, {
    scope,
    by,
    author: by === 'server' ? by : by.user.name,
    reason:
      superseded.length === 0
        ? `Rolled back to ${former} because ${revision} was stopped: ${reason}`
        : `Rolled back revision ${superseded[0]}, but not the changes deployed since: ${reason}`,
    ...restoring(scope, base),
    mayKeepFiles: true,
  });
  // A change beside the rollout gives its base a number above the rollout's first one.
  const restorable = await findRestorable(sql, scope, (superseded[0] ?? revision) - 1);
  await restoreSecrets(sql, tools.secrets, restorable, number);
  return number;
}
