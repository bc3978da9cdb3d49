import type { Dirent, Stats } from 'node:fs';
import { lstat, readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { hasErrno } from '@/common/node/atomic-file';
import { HostFileError } from '../host';
import { matchesName } from './log-names';

export interface DiskFile {
  readonly path: string;
  readonly stats: Stats;
}

const FILES_MAX = 1_000;
/** Archives are found in `old/` and in `2027/01/`. */
const DEPTH_MAX = 2;
const SUBDIRECTORIES_MAX = 100;

export function isGlob(source: string): boolean {
  return source.includes('*');
}

export async function diskFile(path: string): Promise<DiskFile | undefined> {
  try {
    return { path, stats: await lstat(path) };
  } catch (cause) {
    if (hasErrno(cause, 'ENOENT')) return undefined;
    throw new HostFileError(path, { cause });
  }
}

/** The files that a source names, including those that cannot be read, such as links. */
export async function expandSource(source: string): Promise<DiskFile[]> {
  if (!isGlob(source)) return diskFiles([source]);
  const directory = dirname(source);
  const entries = await readdir(directory, { withFileTypes: true }).catch((cause: unknown) => {
    if (hasErrno(cause, 'ENOENT')) return [];
    throw new HostFileError(directory, { cause });
  });
  const matched = entries.filter(
    (entry) =>
      (entry.isFile() || entry.isSymbolicLink()) && matchesName(entry.name, basename(source)),
  );
  if (matched.length > FILES_MAX)
    throw new Error(
      `${source} matches ${matched.length} files, and at most ${FILES_MAX} can be followed. Narrow it or delete old files.`,
    );
  const paths: string[] = [];
  for (const entry of matched) {
    const path = join(directory, entry.name);
    if (entry.isFile() || !(await linksToMatch(path, source))) paths.push(path);
  }
  return diskFiles(paths);
}

/** A link such as `current.log` repeats a file that is followed anyway. */
async function linksToMatch(link: string, source: string): Promise<boolean> {
  const target = await realpath(link).catch(() => undefined);
  if (target === undefined) return true;
  const isBeside = dirname(target) === (await realpath(dirname(source)));
  return isBeside && matchesName(basename(target), basename(source));
}

/** The regular files of a directory that `isWanted` accepts, optionally with its subdirectories. */
export async function listFiles(
  directory: string,
  isWanted: (name: string, depth: number) => boolean,
  isDeep: boolean,
): Promise<DiskFile[]> {
  const paths: string[] = [];
  let level = [directory];
  for (let depth = 0; depth <= (isDeep ? DEPTH_MAX : 0); depth++) {
    const below: string[] = [];
    for (const parent of level) {
      const entries: Dirent[] = await readdir(parent, { withFileTypes: true }).catch(() => []);
      const named = (some: Dirent[]): string[] => some.map(({ name }) => join(parent, name));
      below.push(...named(entries.filter((entry) => entry.isDirectory())));
      paths.push(...named(entries.filter((each) => each.isFile() && isWanted(each.name, depth))));
    }
    // The names of the newest dated directories sort last.
    level = below.sort().slice(-SUBDIRECTORIES_MAX);
  }
  return diskFiles(paths);
}

async function diskFiles(paths: readonly string[]): Promise<DiskFile[]> {
  return (await Promise.all(paths.map(diskFile))).filter((file) => file !== undefined);
}
