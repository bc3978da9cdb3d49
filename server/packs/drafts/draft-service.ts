import { AppError } from '@/common/base/errors';
import { type DraftFile, type EditorDraft, editorDraft } from '@/common/packs/editor-draft';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { checkZone } from '../commit-revision';
import { type FileSecretTools, ParameterFiles } from '../secrets/file-secrets';
import { type DraftKey, findDraft, replaceDraft } from './draft-store';

export interface DraftServiceDeps extends FileSecretTools {
  readonly database: Database;
}

export type DraftService = ReturnType<typeof createDraftService>;

/**
 * Stores each user's undeployed changes. Secrets are removed, and the rest is encrypted, because a
 * half-written file may not yet mark its secrets.
 */
export function createDraftService(deps: DraftServiceDeps) {
  const { database, cipher } = deps;
  return {
    async get(scope: string, by: Actor): Promise<EditorDraft> {
      const key = keyOf(scope, by);
      const stored = await findDraft(database, key);
      if (stored === undefined) return { scope, version: 0, files: [] };
      const { version, encrypted } = stored;
      try {
        return editorDraft.parse({ scope, version, files: cipher.open(placeOf(key), encrypted) });
      } catch (error) {
        // A database that was restored without its key must not lock the user out of the editor.
        if (!AppError.is(error)) throw error;
        return { scope, version, files: [] };
      }
    },

    /** @returns the new version; null if the draft was saved elsewhere since the given one */
    async save(draft: EditorDraft, by: Actor): Promise<{ version: number | null }> {
      const key = keyOf(draft.scope, by);
      await checkZone(database, draft.scope);
      const version = draft.version + 1;
      const encrypted = cipher.seal(placeOf(key), await withoutSecrets(deps, draft));
      return {
        version: (await replaceDraft(database, key, { version, encrypted })) ? version : null,
      };
    },
  };
}

function keyOf(scope: string, { user, source }: Actor): DraftKey {
  if (source.kind !== 'console') return { userId: user.id, scope };
  throw new AppError('INVALID', 'Drafts belong to a user. Sign in, or use an API token.');
}

function placeOf({ userId, scope }: DraftKey): string {
  return JSON.stringify(['pack-draft', userId, scope]);
}

/** Uses the deployed definitions too, since the draft's own may be unreadable while it is typed. */
async function withoutSecrets(
  deps: DraftServiceDeps,
  { scope, files }: EditorDraft,
): Promise<DraftFile[]> {
  if (files.every(({ path }) => packOfParameters(path) === undefined)) return files;
  const deployed = await ParameterFiles.open(deps.database, deps, { scope });
  const drafted = await ParameterFiles.open(deps.database, deps, { scope, changes: files });
  return files.map((file) => ({ ...file, ...drafted.mask(deployed.mask(file)) }));
}
