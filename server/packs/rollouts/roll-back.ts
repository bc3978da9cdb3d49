import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { type CommitTools, commitRevision, restoring } from '../commit-revision';
import type { StoredRollout } from './rollout-store';

/** The reason for a rollback and its author. */
interface RollbackRequest {
  readonly reason: string;
  readonly by: Actor | 'server';
}

/**
 * Deploys the previous content to all nodes as a new revision, because agents reject older ones.
 */
export function rollBack(
  sql: Sql,
  tools: CommitTools,
  { scope, base, revision }: Pick<StoredRollout, 'scope' | 'base' | 'revision'>,
  { reason, by }: RollbackRequest,
): Promise<number> {
  const former = base === 0 ? 'nothing' : `revision ${base}`;
  return commitRevision(sql, tools, {
    scope,
    by,
    author: by === 'server' ? by : by.user.name,
    reason: `Rolled back to ${former} because ${revision} was stopped: ${reason}`,
    ...restoring(scope, base),
  });
}
