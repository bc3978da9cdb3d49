import { GLOBAL_SCOPE, type TextDifference } from '@/common/packs/pack-revision';
import type { PackSecretKey } from '@/common/packs/parameters/pack-secret';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';
import {
  listSecrets,
  type SecretMetadata,
  type SecretStore,
} from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { mayUsePack } from '../pack-limit';
import { findPackNodes } from '../parameter-queries';
import {
  isSameSecret,
  listReplacedSecrets,
  OWNER_PREFIX,
  REPLACED_OWNER_PREFIX,
  type ReplacedSecret,
} from './secret-assignment';

/** The binding that records that no secret was stored. */
const ABSENT = '[]';

/** The values that a rollback to a revision brings back. */
export async function findRestorable(
  sql: Sql,
  scope: string,
  revision: number,
): Promise<ReplacedSecret[]> {
  if (scope !== GLOBAL_SCOPE) return [];
  return (await listReplacedSecrets(sql)).filter((secret) => wasUsedBy(revision, secret));
}

/**
 * Keeps a secret's current value for the revisions before this one. Call it before the value changes.
 * @returns false if it cannot be decrypted
 * @throws {AppError} CONFLICT if the key file is missing
 */
export async function keepReplaced(
  sql: Sql,
  secrets: SecretStore,
  key: PackSecretKey,
  revision: number,
): Promise<boolean> {
  const earlier = (await listReplacedSecrets(sql)).find((each) => isSameSecret(each, key));
  // The revision names this secret twice.
  if (earlier?.untilRevision === revision) return true;
  if (earlier !== undefined) await secrets.delete(sql, earlier);
  const owner = `${REPLACED_OWNER_PREFIX}${earlier?.untilRevision ?? 0}-${revision}:${key.pack}`;
  const current = await findCurrent(sql, key);
  if (current === undefined) {
    await secrets.put(sql, { ...key, owner, binding: ABSENT }, '', 'server');
    return true;
  }
  const revealed = await secrets.reveal(sql, current);
  if (revealed.status !== 'ok') return false;
  await secrets.put(sql, { ...current, owner }, revealed.value, current.updatedBy);
  return true;
}

export async function forgetReplaced(
  sql: Sql,
  secrets: SecretStore,
  key: PackSecretKey,
): Promise<void> {
  const found = (await listReplacedSecrets(sql)).find((each) => isSameSecret(each, key));
  if (found !== undefined) await secrets.delete(sql, found);
}

/**
 * Swaps these values with the current ones, as part of a new revision. One that cannot be decrypted
 * is skipped, because a missing key must not prevent the rollback of files.
 */
export async function restoreSecrets(
  sql: Sql,
  secrets: SecretStore,
  restorable: readonly ReplacedSecret[],
  revision: number,
): Promise<void> {
  for (const replaced of restorable) {
    const revealed = await secrets.reveal(sql, replaced);
    if (revealed.status !== 'ok') continue;
    await keepReplaced(sql, secrets, replaced, revision);
    const restored = { ...replaced, owner: OWNER_PREFIX + replaced.pack };
    if (replaced.binding === ABSENT) await secrets.delete(sql, restored);
    else await secrets.put(sql, restored, revealed.value, replaced.updatedBy);
  }
}

/** The secrets that differ between two revisions, without their values. */
export async function secretDifferences(
  sql: Sql,
  scope: string,
  { from, to }: { readonly from: number; readonly to: number },
  by: Actor,
): Promise<TextDifference[]> {
  const all = scope === GLOBAL_SCOPE ? await listReplacedSecrets(sql) : [];
  const changed = all.filter(
    (each) => mayUsePack(by, each.pack) && wasUsedBy(from, each) !== wasUsedBy(to, each),
  );
  if (changed.length === 0) return [];
  const names = new Map((await findPackNodes(sql)).map(({ id, name }) => [id, `node:${name}`]));
  const differences: TextDifference[] = [];
  for (const secret of changed) {
    const replaced = secret.binding === ABSENT ? null : `(before revision ${secret.untilRevision})`;
    const current = (await findCurrent(sql, secret)) ? '(current value)' : null;
    const [before, after] = wasUsedBy(from, secret) ? [replaced, current] : [current, replaced];
    const label = scopeLabel(names.get(secret.scope.replace(/^node:/, '')) ?? secret.scope);
    const path = `secret ${secret.pack}.${secret.name} for ${label}`;
    differences.push({ path, change: changeOf(before, after), before, after, isSecret: true });
  }
  return differences;
}

function changeOf(before: string | null, after: string | null): TextDifference['change'] {
  if (before === null) return 'added';
  return after === null ? 'removed' : 'changed';
}

function wasUsedBy(revision: number, { fromRevision, untilRevision }: ReplacedSecret): boolean {
  return fromRevision <= revision && revision < untilRevision;
}

async function findCurrent(sql: Sql, key: PackSecretKey): Promise<SecretMetadata | undefined> {
  const stored = await listSecrets(sql, { owner: OWNER_PREFIX + key.pack });
  return stored.find(({ name, scope }) => name === key.name && scope === key.scope);
}
