import { AppError } from '@/common/base/errors';
import { GLOBAL_SCOPE, type PackPush } from '@/common/packs/pack-revision';
import type { PackSecret } from '@/common/packs/parameters/pack-secret';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { authoriseHostChange } from '../authorise-rules';
import { mayUsePack } from '../pack-limit';
import { findRestorable, restoreSecrets } from './replaced-secrets';
import { isSameSecret, listPackSecrets, OWNER_PREFIX } from './secret-assignment';
import { authoriseFiles, isSecretStored, type PackSecretDeps, saveSecret } from './secret-service';

interface WantedSecrets
  extends Pick<PackPush, 'scope' | 'secrets' | 'stagedSecrets' | 'skipUnchangedSecrets'> {
  /** The restored revision; null for new content. */
  readonly former: number | null;
}

interface PlannedSecrets {
  /** Whether the revision itself changes secrets. */
  readonly areChanged: boolean;
  /** Call once the revision exists, because secrets are bound to its targets. */
  save(revision: number): Promise<void>;
}

/**
 * What a push or a rollback does to stored secrets, in the caller's transaction.
 * @throws {AppError} INVALID for staged secrets outside the global scope; FORBIDDEN for the
 *   rollback of a secret that rules write, without the `enforce` grant
 */
export async function planSecrets(
  sql: Sql,
  deps: Pick<PackSecretDeps, 'clock' | 'secrets' | 'audit'>,
  { scope, secrets = [], stagedSecrets = [], skipUnchangedSecrets, former }: WantedSecrets,
  by: Actor,
): Promise<PlannedSecrets> {
  if (stagedSecrets.length > 0 && scope !== GLOBAL_SCOPE) {
    const message = `stagedSecrets needs a push to global, not ${scope}. Each secret has its own scope.`;
    throw new AppError('INVALID', message);
  }
  const restorable = (former === null ? [] : await findRestorable(sql, scope, former)).filter(
    ({ pack }) => mayUsePack(by, pack),
  );
  const current = restorable.length === 0 ? [] : await listPackSecrets(sql, OWNER_PREFIX);
  const replaced = current.filter((one) => restorable.some((other) => isSameSecret(one, other)));
  const bound = [...restorable, ...replaced].flatMap(({ destinations }) => destinations);
  authoriseFiles(bound, by, deps.clock.wallMs());
  return {
    areChanged: stagedSecrets.length + restorable.length > 0,
    async save(revision) {
      await restoreSecrets(sql, deps.secrets, restorable, revision);
      for (const secret of secrets) await saveSecret(sql, deps, secret, by);
      const staged = skipUnchangedSecrets
        ? await changedSecrets(sql, deps, stagedSecrets, by)
        : stagedSecrets;
      for (const secret of staged) await saveSecret(sql, deps, { ...secret, revision }, by);
    },
  };
}

/**
 * The secrets that differ from the stored ones, in the caller's transaction.
 * @throws {AppError} FORBIDDEN without the rights to deploy rules, because it confirms a guess
 */
export async function changedSecrets(
  sql: Sql,
  deps: Pick<PackSecretDeps, 'clock' | 'secrets'>,
  given: readonly PackSecret[],
  by: Actor,
): Promise<PackSecret[]> {
  const why = 'this push compares stored secrets';
  authoriseHostChange(by, deps.clock.wallMs(), { action: 'deploy', why });
  const changed: PackSecret[] = [];
  for (const secret of given)
    if (!(await isSecretStored(sql, deps.secrets, secret, by))) changed.push(secret);
  return changed;
}
