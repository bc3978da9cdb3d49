import {
  closeSync,
  constants,
  fsyncSync,
  ftruncateSync,
  openSync,
  renameSync,
  truncateSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isWindows } from './is-windows';

const FRESH =
  constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | (constants.O_NOFOLLOW ?? 0);

/**
 * Writes a file atomically, even across a power loss: temporary file, fsync, rename, directory
 * fsync. Only the owner can read it. Links are replaced, never followed.
 */
export function writeFileAtomic(path: string, content: string | Uint8Array): void {
  const fresh = `${path}.new`;
  unlinkIfThere(fresh);
  const fd = openSync(fresh, FRESH, 0o600);
  try {
    writeWhole(fd, typeof content === 'string' ? Buffer.from(content) : content);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
  renameSync(fresh, path);
  fsyncDirectory(dirname(path));
}

/** Handles short writes by `write(2)`. */
export function writeWhole(fd: number, bytes: Uint8Array): void {
  for (let done = 0; done < bytes.length;) done += writeSync(fd, bytes, done);
}

/** Makes directory entries durable across a power loss. */
export function fsyncDirectory(path: string): void {
  // Windows cannot flush a directory; NTFS journals names.
  if (isWindows) return;
  const fd = openSync(path, constants.O_RDONLY);
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** The asynchronous form of `fsyncDirectory`. */
export async function syncDirectory(path: string): Promise<void> {
  if (isWindows) return;
  const directory = await open(path);
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

/** Windows cannot truncate through a handle that was opened for appending. */
export function truncateAppended(fd: number, path: string, length: number): void {
  if (isWindows) truncateSync(path, length);
  else ftruncateSync(fd, length);
}

/** Whether a mode has any of these bits. On Windows, the data directory's ACL applies instead. */
export function grants(mode: number, bits: number): boolean {
  return !isWindows && (mode & bits) !== 0;
}

export function unlinkIfThere(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if (!hasErrno(error, 'ENOENT')) throw error;
  }
}

/** Whether a system call failed with one of these, such as `ENOENT`. */
export function hasErrno(error: unknown, ...codes: readonly string[]): boolean {
  return error instanceof Error && 'code' in error && codes.includes(String(error.code));
}
