import { AppError } from '@/common/base/errors';
import { modifiesHosts } from '@/common/packs/change-kind';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import {
  differencesOf,
  type PackFileChange,
  type PackUndoDraft,
} from '@/common/packs/pack-revision';
import { revisionName } from '@/common/packs/revision-text';
import { frozenBy } from '@/common/packs/rollout-policy';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { revisionOf } from '../commit-revision';
import { authorisePackFiles } from '../pack-limit';
import {
  findFormerNumber,
  findLastChange,
  findTexts,
  type StoredRevision,
} from '../revision-store';
import { readPolicyFor } from '../rollouts/token-policy';
import { findRulePacks } from '../rule-packs';
import { findChangedSecrets } from '../secrets/secret-impacts';
import { undoFile } from './undo-file';

interface UndoRequest {
  readonly scope: string;
  readonly revision: number;
  readonly by: Actor;
  readonly nowMs: number;
}

const SECRETS_NOTE =
  'The secrets that this revision changed keep their values. To restore them, roll back under Deployments.';

/**
 * The changes that undo one revision and keep the later ones. They are pushed like any other change.
 * @throws {AppError} NOT_FOUND for an unknown revision; CONFLICT if a later revision changed the
 *   same lines or value, or if nothing is left to undo
 */
export async function draftUndo(
  sql: Sql,
  { scope, revision, by, nowMs }: UndoRequest,
): Promise<PackUndoDraft> {
  const undone = await revisionOf(sql, scope, revision);
  const former = await revisionOf(sql, scope, await findFormerNumber(sql, scope, revision));
  const newest = await revisionOf(sql, scope);
  const differences = differencesOf(former.files, undone.files);
  authorisePackFiles(by, differences);
  const paths = differences.map(({ path }) => path);
  const before = await textsOf(sql, former, paths);
  const after = await textsOf(sql, undone, paths);
  const current = await textsOf(sql, newest, paths);
  const name = revisionName(scope, revision);
  const edits: PackFileChange[] = [];
  for (const path of paths) {
    const textIn = (texts: PackTexts): string | null => texts.get(path) ?? null;
    const present = textIn(current);
    const result = undoFile(path, {
      before: textIn(before),
      after: textIn(after),
      current: present,
    });
    if ('conflict' in result) {
      const { number, author } = await findLastChange(sql, scope, path);
      const message = `Cannot undo ${name}: a later revision also changed ${result.conflict} of ${path}. The file was last changed by ${author} in revision ${number}. Undo the later change first, or edit the file.`;
      throw new AppError('CONFLICT', message);
    }
    if (result.text !== present) edits.push({ path, text: result.text });
  }
  const changes = keepingSharedManifests(edits, newest);
  const notes = (await findChangedSecrets(sql, scope, revision)).length > 0 ? [SECRETS_NOTE] : [];
  if (changes.length === 0) {
    const reason = paths.length === 0 ? 'changed no files' : 'is already undone or rolled back';
    throw new AppError('CONFLICT', [`Nothing to undo: ${name} ${reason}.`, ...notes].join(' '));
  }
  const policy = await readPolicyFor(sql, by);
  const rulePacks = await findRulePacks(sql);
  return {
    scope,
    base: newest.number,
    changes,
    before: Object.fromEntries(current),
    follows: [],
    conflicts: [],
    notes,
    modifiesHosts: changes.some(({ path }) => modifiesHosts(path, rulePacks)),
    needsRollout: policy.needsApproval || frozenBy(policy, nowMs) !== undefined,
  };
}

async function textsOf(
  sql: Sql,
  { files }: StoredRevision,
  paths: readonly string[],
): Promise<PackTexts> {
  const wanted = files.filter(({ path }) => paths.includes(path));
  const texts = await findTexts(
    sql,
    wanted.map(({ sha256 }) => sha256),
  );
  return new Map(wanted.map(({ path, sha256 }) => [path, texts.get(sha256) ?? '']));
}

/** The first file of a pack brings its manifest, which the files of later revisions need too. */
function keepingSharedManifests(
  changes: readonly PackFileChange[],
  { files }: StoredRevision,
): PackFileChange[] {
  const removed = new Set(changes.flatMap(({ path, text }) => (text === null ? path : [])));
  return changes.filter(({ path, text }) => {
    const [, folder] = /^([^/]+\/)pack\.ya?ml$/.exec(path) ?? [];
    if (text !== null || folder === undefined) return true;
    return files.every((file) => !file.path.startsWith(folder) || removed.has(file.path));
  });
}
