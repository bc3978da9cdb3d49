import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { REVISION_PACKS } from '@/agent/packs/pack-locations';
import type { Draft, PackStore } from '@/agent/packs/pack-store';
import { AppError } from '@/common/base/errors';
import { levelOfScope, type PackDraft } from '@/common/packs/pack-revision';
import { RevisionFolder } from './revision-folder';

export interface DraftRevisionDeps {
  /** The directory of the active revisions. */
  readonly directory: string;
  readonly packs: Pick<PackStore, 'draft'>;
}

/**
 * Loads the packs with a draft applied, and discards it after use.
 * @throws {AppError} CONFLICT if the draft is not based on the active revision
 */
export async function withDraft<Found>(
  { scope, base, changes }: PackDraft,
  { directory, packs }: DraftRevisionDeps,
  use: (draft: Draft) => Promise<Found>,
): Promise<Found> {
  const level = levelOfScope(scope);
  const running = new RevisionFolder(directory, level).running()?.order;
  const revision = running?.scope === scope ? running.revision : 0;
  if (revision !== base) {
    const message = `The node runs revision ${revision} of ${scope}, but the draft is based on ${base}.`;
    throw new AppError('CONFLICT', message);
  }
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  // Named like a revision, so that leftovers from a crash are cleaned up with them.
  const folder = mkdtempSync(join(directory, `${level}.draft.`));
  try {
    const target = join(folder, REVISION_PACKS);
    const present = join(directory, level, REVISION_PACKS);
    if (revision > 0 && existsSync(present)) cpSync(present, target, { recursive: true });
    for (const { path, text } of changes) {
      const file = join(target, path);
      if (text === null) {
        rmSync(file, { force: true });
        continue;
      }
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
      writeFileSync(file, text, { mode: 0o600 });
    }
    // Templates are read at render time.
    return await use(packs.draft(level, folder));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
