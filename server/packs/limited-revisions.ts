import { differencesOf, type PackDraft, type PackSource } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { type NextRevision, revisionOf } from './commit-revision';
import { filesWithinLimit, packLimitOf, packOfFile } from './pack-limit';
import { findRevision, type StoredRevision } from './revision-store';

/**
 * Moves the draft of a token that is limited to packs onto the newest revision, if only other packs
 * have changed since its base.
 */
export async function rebased<Draft extends Pick<PackDraft, 'scope' | 'base'>>(
  sql: Sql,
  draft: Draft,
  by: Actor,
): Promise<Draft> {
  if (packLimitOf(by) === undefined) return draft;
  const newest = await revisionOf(sql, draft.scope);
  const base = await findRevision(sql, draft.scope, draft.base);
  const isCurrent =
    base && filesWithinLimit(by, differencesOf(base.files, newest.files)).length === 0;
  return isCurrent ? { ...draft, base: newest.number } : draft;
}

/** For each of these packs, the revision that last matched the folder that it was pushed from. */
export function sourcesOf(revision: StoredRevision, packs: readonly string[]): PackSource[] {
  return packs.map(
    (pack) =>
      revision.packSources.find((each) => each.pack === pack) ?? {
        pack,
        sourced: revision.sourced,
      },
  );
}

/**
 * Records that the next revision matches a folder. The folder of a limited token has only that
 * token's packs, so edits to the others remain edits on the server.
 */
export function fromFolder(
  before: StoredRevision,
  source: string,
  by: Actor,
): Omit<NextRevision, 'files'> {
  const packs = packLimitOf(by);
  if (packs === undefined) return { source, sourced: null, packSources: [] };
  const others = before.packSources.filter(({ pack }) => !packs.includes(pack));
  return { ...before, packSources: [...others, ...packs.map((pack) => ({ pack, sourced: null }))] };
}

/** What a rollback deploys. A limited token restores its own packs, and keeps the others as they are. */
export function restoredBy(
  by: Actor,
  before: StoredRevision,
  former: StoredRevision,
): NextRevision {
  const packs = packLimitOf(by);
  if (packs === undefined) return former;
  const kept = before.files.filter((file) => !packs.includes(packOfFile(file)));
  const others = before.packSources.filter(({ pack }) => !packs.includes(pack));
  return {
    ...before,
    files: [...kept, ...filesWithinLimit(by, former.files)].sort((a, b) =>
      a.path < b.path ? -1 : 1,
    ),
    packSources: [...others, ...sourcesOf(former, packs)],
  };
}
