import { AppError } from '@/common/base/errors';
import type { Actor } from '@/server/platform/actor';

interface PackFile {
  readonly path: string;
}

/** The packs that a token is limited to; undefined for an actor without a limit. */
export function packLimitOf({ source }: Actor): readonly string[] | undefined {
  return source.kind === 'token' ? source.packs : undefined;
}

export function mayUsePack(by: Actor, pack: string): boolean {
  return packLimitOf(by)?.includes(pack) ?? true;
}

export function packOfFile({ path }: PackFile): string {
  return path.split('/', 1)[0] ?? '';
}

/** Omits the files of the packs outside a token's limit. */
export function filesWithinLimit<File extends PackFile>(by: Actor, files: readonly File[]): File[] {
  return files.filter((file) => mayUsePack(by, packOfFile(file)));
}

/** @throws {AppError} FORBIDDEN for a pack outside a token's limit */
export function authorisePacks(by: Actor, packs: readonly string[]): void {
  const others = [...new Set(packs)].filter((pack) => !mayUsePack(by, pack));
  if (others.length === 0 || by.source.kind !== 'token') return;
  throw new AppError(
    'FORBIDDEN',
    `The token "${by.source.name}" is limited to ${packsText(by.source.packs ?? [])}, but this request involves ${packsText(others)}. Leave ${others.length === 1 ? 'it' : 'them'} out, or use another token.`,
  );
}

/** @throws {AppError} FORBIDDEN for a file of a pack outside a token's limit */
export function authorisePackFiles(by: Actor, files: readonly PackFile[]): void {
  authorisePacks(by, files.map(packOfFile));
}

function packsText(packs: readonly string[]): string {
  return `the ${packs.length === 1 ? 'pack' : 'packs'} ${packs.join(', ')}`;
}
