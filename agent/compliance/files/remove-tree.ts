import { constants } from 'node:fs';
import {
  type FileHandle,
  open,
  readdir,
  readFile,
  readlink,
  rename,
  rmdir,
  unlink,
} from 'node:fs/promises';
import { posix } from 'node:path';
import { AppError, messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { TreeRemoval } from '../planning/change';
import { DirectoryHandle, openParent, type PathHandle } from './directory-handle';
import { failureReason } from './failure-reason';
import { mountWithin, readMounts } from './mounts';
import { changed, unlessMissing } from './replace-file';

const { O_RDONLY, O_DIRECTORY, O_NOFOLLOW } = constants;
const OPEN_DIRECTORY = O_RDONLY | O_DIRECTORY | O_NOFOLLOW;

/**
 * Removes a directory with its content. Each name is resolved in an open directory, so that a
 * directory which is replaced by a symlink meanwhile cannot redirect the removal.
 * @param fresh its name during the removal, so that a crash leaves no partial tree at the path
 * @throws {AppError} CONFLICT if it is not the inspected directory; INVALID for a mount or a system error
 */
export async function removeTree(root: string, change: TreeRemoval, fresh: string): Promise<void> {
  const { path } = change;
  try {
    await using held = await openParent(root, path);
    if (held === undefined) throw changed(path);
    await removeAt(held, change, fresh);
  } catch (cause) {
    if (AppError.is(cause)) throw cause;
    throw new AppError('INVALID', `${path} cannot be removed: ${failureReason(cause)}`, { cause });
  }
}

/** Completes a removal that an agent exit has interrupted. */
export async function completeRemoval(
  root: string,
  change: TreeRemoval,
  fresh: string,
): Promise<void> {
  await using held = await openParent(root, change.path);
  const left = held && (await unlessMissing(open(held.folder.at(fresh), OPEN_DIRECTORY)));
  await left?.close();
  const path = posix.join(change.path, '..', fresh);
  if (left !== undefined) await removeTree(root, { ...change, path }, fresh);
}

async function removeAt({ folder, name, path }: PathHandle, change: TreeRemoval, fresh: string) {
  await using top = await open(folder.at(name), OPEN_DIRECTORY);
  if (String((await top.stat({ bigint: true })).ino) !== change.inode) throw changed(path);
  const real = posix.join(await readlink(folder.pathForOthers), name);
  const mount = mountWithin(real, await readMounts('/proc/self'));
  if (mount !== undefined)
    throw new AppError('INVALID', `${path} was not removed: ${mount.point} is a mount point`);
  await using parent = await open(folder.at('.'), O_RDONLY | O_DIRECTORY);
  const fileSystem = await fileSystemOf(parent);
  const current = await moveAside(folder, name, fresh);
  try {
    await empty(top, path, fileSystem);
    await rmdir(folder.at(current));
  } catch (cause) {
    // The rest must stay where the next inspection finds it.
    if (current !== name) await rename(folder.at(current), folder.at(name));
    const why = AppError.is(cause) ? messageOf(cause) : failureReason(cause);
    throw new AppError('INVALID', `${path} was not removed completely: ${why}`, { cause });
  }
  await folder.sync();
}

/** @returns its name afterwards. overlayfs cannot rename a directory of a lower layer. */
async function moveAside(folder: DirectoryHandle, name: string, fresh: string): Promise<string> {
  try {
    await rename(folder.at(name), folder.at(fresh));
    return fresh;
  } catch (error) {
    if (hasErrno(error, 'EXDEV', 'ENOSPC', 'EDQUOT')) return name;
    throw error;
  }
}

async function empty(directory: FileHandle, path: string, fileSystem: string): Promise<void> {
  if ((await fileSystemOf(directory)) !== fileSystem)
    throw new AppError('INVALID', `${path} is a mount point or a subvolume`);
  // Names need not be valid UTF-8.
  const prefix = Buffer.from(new DirectoryHandle(path, directory).at(''));
  for (const name of await readdir(prefix, 'buffer')) {
    const entry = Buffer.concat([prefix, name]);
    if (await unlinkUnlessDirectory(entry)) continue;
    await using inner = await open(entry, OPEN_DIRECTORY);
    await empty(inner, `${path}/${name}`, fileSystem);
    await rmdir(entry);
  }
}

async function unlinkUnlessDirectory(entry: Buffer): Promise<boolean> {
  try {
    await unlessMissing(unlink(entry));
    return true;
  } catch (error) {
    if (hasErrno(error, 'EISDIR')) return false;
    throw error;
  }
}

/** A bind mount has the same device, and a btrfs subvolume has the same mount ID. */
async function fileSystemOf(directory: FileHandle): Promise<string> {
  const info = await readFile(`/proc/self/fdinfo/${directory.fd}`, 'utf8');
  const mountId = /^mnt_id:\s*(\d+)/m.exec(info)?.[1];
  if (mountId === undefined) throw new AppError('INVALID', 'the kernel reports no mount IDs');
  return `${mountId} ${(await directory.stat()).dev}`;
}
