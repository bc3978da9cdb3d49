import { AppError } from '@/common/base/errors';
import { modifiesHosts } from '@/common/packs/change-kind';
import { differencesOf } from '@/common/packs/pack-revision';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { RolloutNode } from '@/common/packs/rollout-progress';
import { UNDONE_MAX } from '@/common/protocol/pack-deployments';
import type { Sql } from '@/server/db/database';
import {
  type CommitTools,
  commitRevision,
  type RevisionChange,
  revisionOf,
} from '../commit-revision';
import { editedFiles, sourcesOf } from '../edited-files';
import { findChanged, type StoredRevision } from '../revision-store';
import { findRulePacks } from '../rule-packs';
import { rolloutConflict } from './admit-push';
import { changesOnlyThresholds, editedChecks } from './edited-checks';
import { firstRevisionOf, rebaseRollout, type StoredRollout, saveRollout } from './rollout-store';

/**
 * Deploys a monitoring change while a rollout is open. Agents accept only higher revision numbers,
 * so this commits two revisions: the rollout's base with the change, which the history omits, and
 * then its target with the change.
 * @returns the newest revision
 * @throws {AppError} CONFLICT if the change can modify hosts or overlaps with the rollout
 */
export async function commitBesideRollout(
  sql: Sql,
  tools: CommitTools,
  rollout: StoredRollout,
  { check, ...change }: RevisionChange,
): Promise<number> {
  const { scope } = rollout;
  const target = await revisionOf(sql, scope);
  const next = await change.next(sql, target);
  await check?.(differencesOf(target.files, next.files), target, next.files);
  // Agents could no longer find where the changes of a rollback began.
  if (rollout.superseded.length >= UNDONE_MAX - 1)
    throw new AppError(
      'CONFLICT',
      `${UNDONE_MAX - 1} other changes were deployed during this rollout, which is the limit. Finish or abort it first.`,
    );
  const inFlight = await findChanged(sql, scope, firstRevisionOf(rollout));
  const rulePacks = await findRulePacks(sql);
  const checks: string[] = [];
  for (const file of await editedFiles(sql, target.files, next.files)) {
    const sources = await sourcesOf(sql, packOfParameters(file.path));
    const isMonitoring =
      !modifiesHosts(file.path, rulePacks) || changesOnlyThresholds(file, sources);
    if (!isMonitoring || inFlight.some(({ path }) => dependsOn(file.path, path)))
      throw await rolloutConflict(sql, rollout, change.by);
    checks.push(...editedChecks(file, sources));
  }

  const onBase = async (_: Sql, parent: StoredRevision) => {
    const { files, sourced, packSources } = await change.next(sql, parent);
    // The base lacks the rollout's files, so it matches no folder of all packs.
    return { ...parent, files, ...(sourced !== null && { packSources }) };
  };
  const internal = { ...change, parent: rollout.base, next: onBase, isInternal: true };
  const base = await commitRevision(sql, tools, internal);
  const newest = { ...change, parent: target.number, next: async () => next };
  const revision = await commitRevision(sql, tools, newest);
  const nodes = rollout.nodes.map((node) => excusing(node, checks));
  await saveRollout(sql, rollout, { ...rollout, nodes });
  // An older agent reverts only the host changes made since it applied its current revision.
  const pinsNodes = inFlight.some(({ path }) => modifiesHosts(path, rulePacks));
  await rebaseRollout(sql, rollout, { base, revision, pinsNodes });
  return revision;
}

/** Every file of a pack may depend on the pack's manifest and parameters. */
function dependsOn(path: string, other: string): boolean {
  const [pack] = path.split('/', 1);
  return [path, `${pack}/pack.yaml`].includes(other) || packOfParameters(other) === pack;
}

/** A check that fails because of the edit must not roll back the rollout. */
function excusing(node: RolloutNode, checks: readonly string[]): RolloutNode {
  if (!node.isSent || checks.length === 0) return node;
  return { ...node, editedChecks: [...new Set([...(node.editedChecks ?? []), ...checks])] };
}
