import { type FileHandle, opendir, readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { FileHash, Permissions } from '../planning/change';
import type { PathHandle } from './directory-handle';
import { hashWhole, readWhole } from './file-reader';
import { changed, pathOfOpen } from './replace-file';

/** A hard link may lead to another user's file. */
export async function requireContent(
  held: PathHandle,
  file: FileHandle | undefined,
  was: string | null,
) {
  if (file === undefined) {
    if (was === null) return;
    throw changed(held.path);
  }
  await requireOneName(file, held);
  if ((await readWhole(file, held.path)) !== was) throw changed(held.path);
}

export async function requireHash(
  held: PathHandle,
  file: FileHandle | undefined,
  was: FileHash | null,
) {
  if (file === undefined) {
    if (was === null) return;
    throw changed(held.path);
  }
  await requireOneName(file, held);
  if (was === null || (await hashWhole(file, held.path, was.algorithm)) !== was.digits) {
    throw changed(held.path);
  }
}

/** @throws {AppError} INVALID for a hard link or a non-file; CONFLICT if it was moved or removed */
export async function requireOneName(file: FileHandle, held: PathHandle): Promise<void> {
  const stats = await file.stat();
  if (stats.isDirectory()) return;
  if (stats.isFile() && stats.nlink <= 1) return requireStillThere(file, held);
  const why = stats.isFile() ? `has ${stats.nlink} hard links` : 'is not a regular file';
  throw new AppError('INVALID', `${held.path} ${why} and was not changed`);
}

/**
 * A hard link removed after opening defeats the link count, so ask the kernel whether the opened
 * name still exists.
 */
async function requireStillThere(file: FileHandle, { folder, path }: PathHandle): Promise<void> {
  // Reading the directory waits for an unlink that has lowered the link count but not yet removed
  // the name.
  for await (const _ of await opendir(folder.at('.'), { bufferSize: 1 })) break;
  const now = await readlink(pathOfOpen(file));
  const isHere = posix.dirname(now) === (await readlink(folder.pathForOthers));
  if (!isHere || now.endsWith(' (deleted)')) throw changed(path);
}

/** @throws {AppError} CONFLICT if the permissions have changed */
export async function requireRights(
  file: FileHandle,
  path: string,
  { mode, uid, gid }: Permissions = {},
) {
  const found = await file.stat();
  const isSame =
    (mode ?? found.mode & 0o7777) === (found.mode & 0o7777) &&
    (uid ?? found.uid) === found.uid &&
    (gid ?? found.gid) === found.gid;
  if (!isSame) throw new AppError('CONFLICT', `the permissions of ${path} have changed since`);
}
