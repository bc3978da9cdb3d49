import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { type CommitTools, commitRevision, revisionOf } from '../commit-revision';
import type { StoredRollout } from './rollout-store';

/** Why, and who wants it. */
interface Undoing {
  readonly reason: string;
  readonly by: Actor | 'server';
}

/**
 * Hands out what was there before, to everybody: as a new revision, since agents take nothing older
 * than what they run.
 */
export function rollBack(
  sql: Sql,
  tools: CommitTools,
  { scope, base, revision }: Pick<StoredRollout, 'scope' | 'base' | 'revision'>,
  { reason, by }: Undoing,
): Promise<number> {
  const former = base === 0 ? 'nothing' : `revision ${base}`;
  return commitRevision(sql, tools, {
    ...{ scope, by, author: by === 'server' ? by : by.user.name },
    reason: `Rolled back to ${former} because ${revision} was stopped: ${reason}`,
    next: () => revisionOf(sql, scope, base),
  });
}
