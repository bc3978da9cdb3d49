import { differencesOf, type RevisionFile } from '@/common/packs/pack-revision';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import { revisionOf } from './commit-revision';
import { findTexts } from './revision-store';
import type { EditedFile, PackSources } from './rollouts/edited-checks';
import { findActiveRevisions } from './secrets/secret-queries';
import { shippedPacks } from './shipped-packs';

/** The files that differ. Only parameter files have their texts. */
export async function editedFiles(
  sql: Sql,
  before: readonly RevisionFile[],
  after: readonly RevisionFile[],
): Promise<EditedFile[]> {
  const paths = differencesOf(before, after).map(({ path }) => path);
  const isRead = (path: string): boolean => paths.includes(path) && !!packOfParameters(path);
  const was = new Map(await textsOf(sql, before, isRead));
  const is = new Map(await textsOf(sql, after, isRead));
  return paths.map((path) => ({ path, before: was.get(path) ?? '', after: is.get(path) ?? '' }));
}

/** A pack's built-in files, and its deployed ones in every scope. */
export async function sourcesOf(sql: Sql, pack: string | undefined): Promise<PackSources> {
  if (pack === undefined) return [];
  const isOwn = (path: string): boolean => path.startsWith(`${pack}/`);
  const sources = [...shippedPacks()].filter(([path]) => isOwn(path));
  for (const { scope, number } of await findActiveRevisions(sql))
    sources.push(...(await textsOf(sql, (await revisionOf(sql, scope, number)).files, isOwn)));
  return sources;
}

async function textsOf(
  sql: Sql,
  files: readonly RevisionFile[],
  isWanted: (path: string) => boolean,
): Promise<[path: string, text: string][]> {
  const wanted = files.filter(({ path }) => isWanted(path));
  const texts = await findTexts(
    sql,
    wanted.map(({ sha256 }) => sha256),
  );
  return wanted.map(({ path, sha256 }) => [path, texts.get(sha256) ?? '']);
}
