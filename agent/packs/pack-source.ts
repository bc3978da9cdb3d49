import { type Dirent, existsSync, readdirSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { isSea } from 'node:sea';
import { pathToFileURL } from 'node:url';
import { constants, Script } from 'node:vm';
import { readTextFile } from '@/agent/config/text-file';
import { AppError, messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { PackFileText } from '@/common/packs/pack-revision';
import { type BuiltInPack, builtInPacks } from './built-in-packs';

/** The files of one pack at one level. */
export interface PackDirectory {
  /** The directory name. */
  readonly name: string;
  /** For error messages. */
  readonly path: string;
  readonly files: readonly PackEntry[];
  /** Why its files cannot be listed. */
  readonly problem?: string;
  /** Broken links, and files beyond the limits. */
  readonly skipped?: string;
}

export interface PackEntry {
  /** Below the pack's directory, with `/`: `collectors/memory.ts`. */
  readonly name: string;
  readonly path: string;
  /** Changes when the file does. */
  readonly fingerprint: string;
  /** @throws {Error} if it is unreadable or exceeds the size limit for definitions */
  text(): string;
  /** Imports a collector or function. */
  load(): Promise<{ readonly default?: unknown }>;
}

/** A virtual directory for the packs embedded in the executable. */
export const BUILT_IN_PACKS = '/inside/packs';

const DEPTH_MAX = 6;
/** Above the number of monitors, which share one pack. */
const FILES_MAX = 2_500;

/**
 * Lists the packs in a directory.
 * @returns empty for a missing optional directory
 * @throws {AppError} INVALID if it is unreadable
 */
export function packDirectories(directory: string, isNeeded: boolean): PackDirectory[] {
  if (directory === BUILT_IN_PACKS) {
    return Object.entries(builtInPacks).map(([name, pack]) => builtIn(name, pack));
  }
  return directoriesIn(directory, isNeeded).map((name) => inDirectory(name, join(directory, name)));
}

/** Lists packs that are given as texts, as if they were in a directory. */
export function textDirectories(root: string, texts: readonly PackFileText[]): PackDirectory[] {
  const packs = new Map<string, PackEntry[]>();
  for (const { path, text } of texts) {
    const [pack = '', ...rest] = path.split('/');
    const entry = { name: rest.join('/'), path: `${root}/${path}`, fingerprint: '' };
    const files = packs.get(pack) ?? [];
    files.push({ ...entry, text: () => text, load: async () => ({}) });
    packs.set(pack, files);
  }
  return [...packs]
    .map(([name, files]) => ({ name, path: `${root}/${name}`, files: files.sort(byName) }))
    .sort(byName);
}

function inDirectory(name: string, path: string): PackDirectory {
  try {
    const listing: Listing = { names: [], problems: [] };
    listFiles(path, [], listing);
    const skipped = listing.problems.slice(0, 5).join('; ');
    return {
      name,
      path,
      files: fileEntries(path, listing.names),
      ...(skipped !== '' && { skipped }),
    };
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return { name, path, files: [], skipped: 'broken link' };
    return { name, path, files: [], problem: messageOf(error) };
  }
}

function builtIn(name: string, { texts, ...code }: BuiltInPack): PackDirectory {
  const path = `${BUILT_IN_PACKS}/${name}`;
  const entry = (file: string, parts: Partial<PackEntry>): PackEntry => ({
    name: file,
    path: `${path}/${file}`,
    fingerprint: 'built-in',
    text: () => '',
    load: async () => ({}),
    ...parts,
  });
  const codeFiles = Object.entries(code).flatMap(([folder, files]) =>
    Object.entries(files).map(([called, load]) => entry(`${folder}/${called}.ts`, { load })),
  );
  const textFiles = Object.entries(texts).map(([file, text]) => entry(file, { text: () => text }));
  return { name, path, files: [...textFiles, ...codeFiles] };
}

function directoriesIn(directory: string, isNeeded: boolean): string[] {
  try {
    // Most levels have no directory, and an exception on every scan is expensive.
    if (!isNeeded && statSync(directory, { throwIfNoEntry: false }) === undefined) return [];
    return readdirSync(directory, { withFileTypes: true })
      .filter((entry) => !entry.name.startsWith('.') && isPackDirectory(directory, entry))
      .map(({ name }) => name)
      .sort();
  } catch (cause) {
    if (!isNeeded && hasErrno(cause, 'ENOENT')) return [];
    const advice = isNeeded ? 'specify another one with --packs' : 'grant the agent read access';
    throw new AppError(
      'INVALID',
      `The packs directory ${directory} cannot be read (${messageOf(cause)}); ${advice}.`,
      { cause },
    );
  }
}

/** A broken link counts, so that it is reported. */
function isPackDirectory(parent: string, entry: Dirent): boolean {
  const path = join(parent, entry.name);
  return entry.isSymbolicLink()
    ? !existsSync(path) || statSync(path).isDirectory()
    : entry.isDirectory();
}

function fileEntries(directory: string, names: readonly string[]): PackEntry[] {
  return names.flatMap((name) => {
    // `join` normalises character by character, which dominates a scan without a JIT compiler.
    const path = `${directory}${sep}${name.replaceAll('/', sep)}`;
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined) return [];
    return [fileEntry(path, name, `${stat.mtimeMs}-${stat.size}-${stat.ino}`)];
  });
}

interface Listing {
  readonly names: string[];
  readonly problems: string[];
}

/** Follows symbolic links. @param ancestors device and inode numbers of the enclosing folders */
function listFiles(
  path: string,
  ancestors: readonly string[],
  listing: Listing,
  prefix = '',
): void {
  const { names, problems } = listing;
  const { dev, ino } = statSync(path, { bigint: true });
  const id = `${dev}:${ino}`;
  if (ancestors.includes(id) || ancestors.length > DEPTH_MAX) {
    problems.push(`${prefix} is not loaded: link loop or more than ${DEPTH_MAX} folder levels`);
    return;
  }
  const entries = readdirSync(path, { withFileTypes: true }).filter(
    ({ name }) => !name.startsWith('.'),
  );
  for (const entry of entries.sort(byName)) {
    const { name } = entry;
    const child = `${path}${sep}${name}`;
    if (names.length === FILES_MAX) {
      problems.push(`files from ${prefix}${name} on are not loaded: the limit is ${FILES_MAX}`);
      return;
    }
    if (entry.isFile()) names.push(prefix + name);
    else if (!existsSync(child)) problems.push(`${prefix}${name} is a broken link or inaccessible`);
    else if (!statSync(child).isDirectory()) names.push(prefix + name);
    else listFiles(child, [...ancestors, id], listing, `${prefix}${name}/`);
  }
}

function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return left.name < right.name ? -1 : 1;
}

function fileEntry(path: string, name: string, fingerprint: string): PackEntry {
  return {
    name,
    path,
    fingerprint,
    text: () => readTextFile(path, 'pack file'),
    // Node caches imports by URL, so a new query string loads a new module.
    load: () => importFile(`${pathToFileURL(path).href}?version=${fingerprint}`),
  };
}

/** Code in the single executable has no module loader and must use Node's. */
function importFile(url: string): Promise<{ readonly default?: unknown }> {
  if (!isSea()) return import(url);
  const loader = { importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER };
  return new Script('(url) => import(url)', loader).runInThisContext()(url);
}
