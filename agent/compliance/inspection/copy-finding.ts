import type { FileHandle } from 'node:fs/promises';
import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import { PrivateFileError } from '@/common/expression/errors';
import type { Finding } from '../definitions/define-rule-type';
import type { FileReader } from '../files/file-reader';
import { hashWhole, settledVersion } from '../files/file-reader';
import { openSource } from '../files/open-source';
import { resolveLinks } from '../files/read-linked';
import type { DownloadChange, FileHash, Permissions } from '../planning/change';
import { isPrivate } from '../planning/is-private';
import { accessFinding } from './effective-access';
import type { MachineView } from './machine-view';
import { rightsDifferences, rightsOf } from './rights';
import type { DesiredFile } from './text-finding';

const OTHERS_READ = 0o004;
const OTHERS_OR_GROUP_WRITE = 0o022;
const PRIVATE_MODE = 0o600;
/** How much of a source is searched for the values of secrets before it is copied. */
const SEARCHED_BYTES = 16 * 1_024 ** 2;
const HASHES_MAX = 1_024;

/** By file version, which includes the device and inode. */
const hashes = new Map<string, string>();

/**
 * How a file differs from another file of the host. Evidence never quotes content or hashes.
 * @throws {AppError} if the source is missing or may not be copied
 */
export async function copyFinding(
  written: string,
  { file: path, check, ...wanted }: DesiredFile,
  machine: MachineView,
): Promise<Finding> {
  const { files, root } = machine;
  const { path: source, kind } = await resolveLinks(written, withTrustedLinks(files));
  // The pass may still create it.
  if (kind === undefined) throw new AppError('NOT_FOUND', `the source ${written} does not exist`);
  if (kind !== 'file') throw new AppError('INVALID', `the source ${written} is not a regular file`);
  if (source === path) throw new AppError('INVALID', `${path} cannot be its own source`);
  machine.requireLabel?.(path);
  await requireVisible([source, path], machine);
  await using file = await openSource(root, source);
  await requireAllowed(file, source, 0, machine);
  const accounts = await machine.accounts();
  const rights = await copyRights(file, source, rightsOf(wanted, accounts), files);
  const hash = await cachedHash(file, source);
  const facts = await files.facts(path);
  await using present = facts && (await openSource(root, path));
  const was = present ? await cachedHash(present, path) : null;
  const ofRights = facts ? rightsDifferences(path, rights, facts, accounts) : [];
  if (was?.digits === hash.digits) {
    if (ofRights.length === 0) return accessFinding(path, wanted, machine);
    return { differences: ofRights, changes: [{ is: 'rights', path, rights }] };
  }
  await requireAllowed(file, source, SEARCHED_BYTES, machine);
  const copy: DownloadChange = {
    ...{ is: 'download', path, url: `file://${source}`, source, hash, was, rights },
    goal: `source modified ${(await file.stat()).mtime.toISOString()}`,
    ...(check && { check, isFree: true }),
  };
  const found = facts ? 'another content' : 'nothing';
  return {
    differences: [{ what: path, expected: `a copy of ${written}`, found }, ...ofRights],
    changes: [copy],
  };
}

/** Whoever can replace a symlink could make root copy any file. */
function withTrustedLinks(files: FileReader): FileReader {
  const link = async (path: string): Promise<string | undefined> => {
    const directory = posix.dirname(path);
    const facts = directory === '/' ? { uid: 0, mode: 0 } : await files.facts(directory);
    const isOwn = facts?.uid === 0 || facts?.uid === process.getuid?.();
    if (facts && isOwn && (facts.mode & OTHERS_OR_GROUP_WRITE) === 0) return files.link(path);
    const message = `${path} is a symlink that other users can replace, and is not followed; use its target as the source`;
    throw new AppError('FORBIDDEN', message);
  };
  return { ...files, link };
}

/** A restricted view refuses a private file, before it is opened directly. */
async function requireVisible(paths: readonly string[], machine: MachineView): Promise<void> {
  if (machine.refuse) for (const path of paths) await machine.files.hash(path, 'sha256');
}

async function requireAllowed(
  file: FileHandle,
  source: string,
  searchedBytes: number,
  { fileGuard }: MachineView,
): Promise<void> {
  try {
    await fileGuard?.(file, source, searchedBytes);
  } catch (cause) {
    if (cause instanceof PrivateFileError)
      throw new AppError('FORBIDDEN', cause.message, { cause });
    throw cause;
  }
}

/** The copy of a private file stays private, so that no later diff shows it. */
async function copyRights(
  file: FileHandle,
  source: string,
  rights: Permissions,
  files: FileReader,
): Promise<Permissions> {
  const { mode } = rights;
  if (mode === undefined) {
    const probe = { is: 'file', path: source, content: '', was: null, rights } as const;
    return (await isPrivate(probe, files)) ? { ...rights, mode: PRIVATE_MODE } : rights;
  }
  if ((mode & OTHERS_READ) === 0 || (await file.stat()).mode & OTHERS_READ) return rights;
  const message = `${source} is not readable by all users, so its copy must not be; set permissions, such as "640"`;
  throw new AppError('FORBIDDEN', message);
}

async function cachedHash(file: FileHandle, path: string): Promise<FileHash> {
  const stats = await file.stat();
  // The files of /proc and /sys occupy no blocks, and change without a new version.
  const version = stats.blocks > 0 ? settledVersion(stats) : undefined;
  const digits = hashes.get(version ?? '') ?? (await hashWhole(file, path, 'sha256'));
  if (hashes.size >= HASHES_MAX) hashes.clear();
  if (version !== undefined) hashes.set(version, digits);
  return { algorithm: 'sha256', digits };
}
