import { lstatSync, readdirSync, statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { AppError } from '@/common/base/errors';
import { RECORDINGS } from '@/common/packs/pack-recording';
import { type PackFileText, packFilePath, sizeProblem } from '@/common/packs/pack-revision';
import { decodeTextFile } from './decode-text-file';

/** A folder of packs, as a push reads it. */
export interface PackFolder {
  readonly files: readonly PackFileText[];
  /** The paths that are not pushed, with a note on symbolic links. */
  readonly skipped: readonly string[];
  /** The collectors and functions among them. */
  readonly codeFiles: string[];
}

/** @throws {AppError} INVALID for a definition that cannot be pushed */
export function readPackFolder(folder: string): PackFolder {
  const paths = pathsIn(folder);
  const pushed = new Set(paths.filter((path) => isPushed(folder, path)));
  const files = [...pushed].map((path) => ({ path, text: decodeTextFile(join(folder, path)) }));
  const problem = sizeProblem(
    files.map(({ path, text }) => ({ path, bytes: Buffer.byteLength(text) })),
  );
  if (problem !== undefined) throw new AppError('INVALID', `${folder}: ${problem}`);
  const left = paths.filter((path) => !pushed.has(path));
  return {
    files,
    skipped: left.map((path) => (isLink(folder, path) ? `${path} (symbolic link)` : path)),
    codeFiles: left.filter((path) => /^[^/]+\/(?:collectors|functions)\/[^/]+$/.test(path)),
  };
}

/** Lists the files in pack directories, skipping hidden entries such as `.git`. */
function pathsIn(folder: string): readonly string[] {
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) {
    throw new AppError(
      'INVALID',
      `${folder} is not a directory. Pass the folder that contains your packs.`,
    );
  }
  return (
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() || entry.isSymbolicLink())
      .map((entry) => relative(folder, join(entry.parentPath, entry.name)).split(sep).join('/'))
      .filter((path) => path.includes('/') && !/(?:^|\/)\./.test(path))
      // Recordings are for tests of the packs, and no node needs them.
      .filter((path) => path.split('/')[1] !== RECORDINGS)
      .sort()
  );
}

/** @throws {AppError} INVALID for a definition whose name nodes would reject */
function isPushed(folder: string, path: string): boolean {
  // A link could publish any file of this host to the fleet.
  if (isLink(folder, path)) return false;
  const { error } = packFilePath.safeParse(path);
  if (error === undefined) return true;
  const isCode = /^[^/]+\/(?:collectors|functions|handlers)\//.test(path);
  const isSelected = /\.(?:ya?ml|tpl|md)$|^[^/]+\/(?:generators|templates)\//.test(path);
  if (isCode || !isSelected) return false;
  throw new AppError('INVALID', `${join(folder, path)}: ${error.issues[0]?.message}.`);
}

function isLink(folder: string, path: string): boolean {
  return lstatSync(join(folder, path)).isSymbolicLink();
}
