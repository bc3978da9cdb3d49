import type { Stats } from 'node:fs';
import { type FileHandle, link, lstat, mkdir, open, rename, rm, rmdir } from 'node:fs/promises';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { Permissions } from '../planning/change';
import { type DirectoryHandle, openSubdirectory, type PathHandle } from './directory-handle';
import { setPermissions, TEMP_FILE } from './temp-file';

/** The default mode of new files. */
const FILE_MODE = 0o644;
/** A hard link to the old file, in the private directory. */
const OLD_LINK = 'old';
const COPY_ATTRIBUTES = ['cp', '--attributes-only', '--preserve=mode,ownership,xattr', '--'];

export interface Replacement {
  /** A unique temporary name beside the file. */
  readonly fresh: string;
  /** The open file to replace; `undefined` if there is none. */
  readonly old: FileHandle | undefined;
  /** Omitted fields are unchanged. */
  readonly rights: Permissions;
  write(file: FileHandle): Promise<void>;
  /**
   * Validates the file before it is moved into place.
   * @throws {AppError} to reject it
   */
  approve(file: FileHandle): Promise<void>;
}

/** Runs a program to completion, without a shell. */
type Run = (words: readonly string[]) => Promise<PluginExit>;

/**
 * Replaces a file and keeps its attributes. It is staged in a private directory, because it has the
 * old permissions until the new ones are set.
 * @throws {AppError} CONFLICT after a concurrent change
 */
export async function replaceFile(held: PathHandle, replacement: Replacement, run: Run) {
  const { folder, name, path } = held;
  const { fresh, old, rights, write, approve } = replacement;
  const before = await old?.stat();
  await mkdir(folder.at(fresh), 0o700);
  try {
    await using place = await openSubdirectory(folder, fresh);
    if (place === undefined) throw changed(path);
    // Reuse the unique name, so that no other file is affected even if the directory was
    // substituted.
    const file = await open(place.at(fresh), TEMP_FILE, 0o600);
    try {
      try {
        if (!isPrivate(await lstat(place.at('.')), await file.stat())) throw changed(path);
        await write(file);
        if (old !== undefined)
          await copyAttributes({ source: old, target: file, held, place, fresh }, run);
        await setPermissions(file, old === undefined ? { mode: FILE_MODE, ...rights } : rights);
        await file.sync();
        await approve(file);
      } finally {
        await file.close();
      }
      const now = await unlessMissing(lstat(folder.at(name)));
      if (now?.ino !== before?.ino || now?.mtimeMs !== before?.mtimeMs) throw changed(path);
      await rename(place.at(fresh), folder.at(name));
    } finally {
      await rm(place.at(fresh), { force: true });
    }
  } finally {
    await removeIfEmpty(held, fresh);
  }
}

/**
 * Whether the directory was not substituted. It is compared with a new file inside it, because some
 * file systems impose their own owners and modes.
 */
function isPrivate(directory: Stats, file: Stats): boolean {
  const isClosed = ({ mode }: Stats) => (mode & 0o077) === 0;
  return directory.uid === file.uid && (isClosed(directory) || !isClosed(file));
}

/** A cleanup failure must not fail the change, which would discard its backup. */
export async function removeIfEmpty({ folder }: PathHandle, name: string): Promise<void> {
  await rmdir(folder.at(name)).catch((error: unknown) => {
    if (!hasErrno(error, 'ENOENT', 'ENOTDIR', 'ENOTEMPTY')) throw error;
  });
}

/** Removes the leftovers of an interrupted replacement, or a symlink that was never renamed. */
export async function removeTempFile({ folder }: PathHandle, fresh: string): Promise<void> {
  const found = await unlessMissing(lstat(folder.at(fresh)));
  if (found?.isDirectory() !== true) return rm(folder.at(fresh), { force: true });
  await using place = await openSubdirectory(folder, fresh);
  for (const name of [fresh, OLD_LINK]) if (place) await rm(place.at(name), { force: true });
  await rmdir(folder.at(fresh));
}

interface Copying {
  readonly source: FileHandle;
  readonly target: FileHandle;
  readonly held: PathHandle;
  /** The private directory, in which the target is named `fresh`. */
  readonly place: DirectoryHandle;
  readonly fresh: string;
}

/**
 * Copies the mode, owner, ACLs, capabilities and SELinux label. Node cannot read extended
 * attributes, so `cp` does it through the file descriptors. BusyBox `cp`, as on Alpine, cannot copy
 * only attributes; there, only the mode and owner are kept.
 */
async function copyAttributes(copying: Copying, run: Run): Promise<void> {
  const {
    source,
    target,
    held: { path },
  } = copying;
  let end = await run([...COPY_ATTRIBUTES, pathOfOpen(source), pathOfOpen(target)]);
  if (end.is === 'ended' && end.code !== 0 && (await isUutils(run)))
    end = await copyByName(copying, run);
  if (end.is === 'ended' && end.code === 0) return;
  if (end.is === 'ended' && end.stderr.includes('BusyBox')) {
    const { mode, uid, gid } = await source.stat();
    return setPermissions(target, { mode: mode & 0o7777, uid, gid });
  }
  const output = end.is === 'failed' ? end.reason : end.stderr.trim();
  const message = `${path} was not changed: failed to preserve its attributes (requires cp from GNU coreutils or uutils): ${output}`;
  throw new AppError('INVALID', message);
}

async function isUutils(run: Run): Promise<boolean> {
  const end = await run(['cp', '--version']);
  return end.is === 'ended' && end.stdout.includes('uutils');
}

/**
 * The `cp` of uutils rejects the link of a descriptor. Others may be able to replace the file's own
 * name, so it gets one in the private directory.
 */
async function copyByName({ source, held, place, fresh }: Copying, run: Run): Promise<PluginExit> {
  await link(held.folder.at(held.name), place.at(OLD_LINK));
  try {
    const [linked, opened] = [await lstat(place.at(OLD_LINK)), await source.stat()];
    if (linked.ino !== opened.ino) throw changed(held.path);
    const paths = [OLD_LINK, fresh].map((name) => `${place.pathForOthers}/${name}`);
    return await run([...COPY_ATTRIBUTES, ...paths]);
  } finally {
    await rm(place.at(OLD_LINK));
  }
}

/** A path to an open file for other processes, valid even after a rename. */
export function pathOfOpen({ fd }: Pick<FileHandle, 'fd'>): string {
  return `/proc/${process.pid}/fd/${fd}`;
}

export function changed(path: string): AppError {
  return new AppError('CONFLICT', `${path} was modified by another process`);
}

export async function unlessMissing<Found>(found: Promise<Found>): Promise<Found | undefined> {
  try {
    return await found;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return undefined;
    throw error;
  }
}
