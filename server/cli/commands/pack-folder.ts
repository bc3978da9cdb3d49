import { lstatSync, readdirSync, statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { AppError } from '@/common/base/errors';
import { decodeTextFile } from '@/common/node/decode-text-file';
import { RECORDINGS } from '@/common/packs/pack-recording';
import {
  type PackDraft,
  type PackFileText,
  packFilePath,
  sizeProblem,
} from '@/common/packs/pack-revision';
import type { ConsoleClient } from '@/server/api/console/console-client';
import type { CliOutput } from '../cli-output';

/**
 * The changes that make a scope match a directory exactly. Prints a notice about node-local files,
 * such as collectors.
 * @throws {AppError} CONFLICT if nothing differs; INVALID for a definition that cannot be pushed
 */
export async function draftOf(
  { api, out }: { readonly api: ConsoleClient['api']; readonly out?: CliOutput },
  folder: string,
  scope: string,
): Promise<PackDraft> {
  const present = await api.packs.files.query({ scope });
  const paths = pathsIn(folder);
  const wanted = paths
    .filter((path) => isPushed(folder, path))
    .map((path): PackFileText => ({ path, text: decodeTextFile(join(folder, path)) }));
  const problem = sizeProblem(
    wanted.map(({ path, text }) => ({ path, bytes: Buffer.byteLength(text) })),
  );
  if (problem !== undefined) throw new AppError('INVALID', `${folder}: ${problem}`);
  const left = paths
    .filter((path) => !wanted.some((file) => file.path === path))
    .map((path) => (isLink(folder, path) ? `${path} (symbolic link)` : path));
  if (left.length > 0) {
    out?.line(
      `Skipped, because only definitions and text files can be pushed: ${left.join(', ')}.`,
    );
  }
  const changes = [
    ...wanted.filter(({ path, text }) => textIn(present.files, path) !== text),
    ...present.files
      .filter(({ path }) => textIn(wanted, path) === undefined)
      .map(({ path }) => ({ path, text: null })),
  ];
  const draft = { scope, base: present.revision, changes };
  if (changes.length > 0) return draft;
  // After a restore, nodes that run a lost revision need the same files under a higher number.
  const nodes = await api.packs.nodes.query({ scope });
  if (nodes.some(({ status, revision }) => status !== 'applied' && revision >= draft.base))
    return draft;
  throw new AppError('CONFLICT', `${folder} is already deployed.`);
}

function textIn(files: readonly PackFileText[], path: string): string | undefined {
  return files.find((file) => file.path === path)?.text;
}

/**
 * Files edited on the server since they were pushed from a directory, which a push would revert.
 * @returns their paths
 */
export async function editedSince(
  api: ConsoleClient['api'],
  { scope, changes }: PackDraft,
): Promise<readonly string[]> {
  const { revision, sourced } = await api.packs.files.query({ scope });
  if (sourced === 0 || sourced === revision) return [];
  const edits = await api.packs.differences.query({ scope, from: sourced, to: revision });
  const pushed = new Set(changes.map(({ path }) => path));
  return edits.map(({ path }) => path).filter((path) => pushed.has(path));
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
