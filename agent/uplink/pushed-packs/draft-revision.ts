import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { REVISION_PACKS } from '@/agent/packs/pack-locations';
import type { Draft, PackStore } from '@/agent/packs/pack-store';
import { AppError } from '@/common/base/errors';
import { levelOfScope, type PackDraft } from '@/common/packs/pack-revision';
import { RevisionFolder } from './revision-folder';

export interface DraftPlaces {
  /** Of the revisions that are in force. */
  readonly directory: string;
  readonly packs: Pick<PackStore, 'draft'>;
}

/**
 * Reads the packs as they would be with a draft, and forgets it after its use.
 * @throws {AppError} CONFLICT where another revision runs than the draft was made from
 */
export async function withDraft<Found>(
  { scope, base, changes }: PackDraft,
  { directory, packs }: DraftPlaces,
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
  // Named as revisions are: what an end of the agent leaves of it goes with them.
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
    // Templates are read when they are written.
    return await use(packs.draft(level, folder));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
