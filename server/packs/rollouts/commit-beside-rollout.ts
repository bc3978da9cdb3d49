import { modifiesHosts } from '@/common/packs/change-kind';
import { differencesOf, type FileDifference } from '@/common/packs/pack-revision';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import {
  type CommitTools,
  commitRevision,
  type RevisionChange,
  revisionOf,
} from '../commit-revision';
import { findChanged, listRevisions, type StoredRevision } from '../revision-store';
import { findRulePacks } from '../rule-packs';
import { rolloutConflict } from './admit-push';
import { rebaseRollout, type StoredRollout } from './rollout-store';

export interface CommittedChange {
  /** The newest revision. */
  readonly revision: number;
  /** The revision that has the change's reason and author in the history. */
  readonly changeRevision: number;
}

/**
 * Deploys a monitoring change while a rollout is open. Agents accept only higher revision numbers,
 * so this commits two revisions: the rollout's base with the change, then its target with the change.
 * @throws {AppError} CONFLICT if the change can modify hosts or overlaps with the rollout
 */
export async function commitBesideRollout(
  sql: Sql,
  tools: CommitTools,
  rollout: StoredRollout,
  { check, ...change }: RevisionChange,
): Promise<CommittedChange> {
  const { scope } = rollout;
  const target = await revisionOf(sql, scope);
  const next = await change.next(sql, target);
  const changed = differencesOf(target.files, next.files);
  await check?.(changed, target, next.files);
  const inFlight = await findChanged(sql, scope, rollout.revision);
  const rulePacks = await findRulePacks(sql);
  const isRelated = ({ path }: FileDifference) =>
    modifiesHosts(path, rulePacks) || inFlight.some((file) => dependsOn(path, file.path));
  if (changed.some(isRelated)) throw rolloutConflict(rollout);

  const onBase = async (_: Sql, parent: StoredRevision) => ({
    ...parent,
    files: (await change.next(sql, parent)).files,
  });
  const [original] = await listRevisions(sql, { scope, before: null, limit: 1 });
  const base = await commitRevision(sql, tools, { ...change, parent: rollout.base, next: onBase });
  const revision = await commitRevision(sql, tools, {
    scope,
    by: 'server',
    author: rollout.author,
    reason: original?.reason ?? '',
    next: async () => next,
  });
  // An agent reverts only the host changes made since it applied its current revision.
  const pinsNodes = inFlight.some(({ path }) => modifiesHosts(path, rulePacks));
  await rebaseRollout(sql, rollout, { base, revision, pinsNodes });
  return { revision, changeRevision: base };
}

/** Every file of a pack may depend on the pack's manifest and parameters. */
function dependsOn(path: string, other: string): boolean {
  const [pack] = path.split('/', 1);
  return [path, `${pack}/pack.yaml`].includes(other) || packOfParameters(other) === pack;
}
