import { grouped } from '@/common/base/grouped';
import { NO_IMPACT, type PackImpact, UNKNOWN_IMPACT } from '@/common/packs/pack-impact';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import {
  assignSecrets,
  isSameSecret,
  listReplacedSecrets,
  type ReplacedSecret,
  withNeed,
} from './secret-assignment';

/** The secrets that a revision changes. */
export async function findChangedSecrets(
  sql: Sql,
  scope: string,
  revision: number,
): Promise<ReplacedSecret[]> {
  if (scope !== GLOBAL_SCOPE) return [];
  return (await listReplacedSecrets(sql)).filter(({ untilRevision }) => untilRevision === revision);
}

/**
 * How a revision's secrets affect each node, so that its canary is one that uses them.
 * @returns undefined if it changes no secret
 */
export async function findSecretImpacts(
  sql: Sql,
  scope: string,
  revision: number,
): Promise<((nodeId: string) => PackImpact) | undefined> {
  const changed = await findChangedSecrets(sql, scope, revision);
  if (changed.length === 0) return undefined;
  // A secret is added or removed on one side only.
  const assignments = [
    ...(await assignSecrets(sql, undefined, undefined, 'before')),
    ...(await assignSecrets(sql, undefined, undefined, 'after')),
  ].filter(({ secret }) => changed.some((each) => isSameSecret(each, secret)));
  const uses = grouped(await withNeed(sql, assignments), ({ node }) => node.id);
  return (nodeId) => {
    const own = uses.get(nodeId) ?? [];
    const files = own
      .filter(({ isNeeded }) => isNeeded)
      .map(({ secret }) => `${secret.pack}/secrets/${secret.name}`);
    if (files.length > 0) return { files: [...new Set(files)], isUncertain: false };
    return own.some(({ isNeeded }) => isNeeded === null) ? UNKNOWN_IMPACT : NO_IMPACT;
  };
}
