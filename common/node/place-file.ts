import { randomBytes } from 'node:crypto';
import {
  closeSync,
  constants,
  fchmodSync,
  fsyncSync,
  lstatSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AppError, messageOf } from '@/common/base/errors';
import { fsyncDirectory, hasErrno, writeWhole } from './atomic-file';

/**
 * Writes a system file atomically: temporary file, fsync, rename, directory fsync. A link is
 * replaced, not followed.
 * @param mode such as 0o644, regardless of the umask
 * @returns whether anything changed
 * @throws {AppError} INVALID with the file and system error
 */
export function placeFile(path: string, content: string, mode: number): boolean {
  if (isSame(path, content, mode)) return false;
  const fresh = join(dirname(path), `.${basename(path)}.${randomBytes(6).toString('hex')}`);
  try {
    writeFresh(fresh, content, mode);
    renameSync(fresh, path);
    fsyncDirectory(dirname(path));
    return true;
  } catch (cause) {
    rmSync(fresh, { force: true });
    throw new AppError('INVALID', `${path} cannot be written: ${messageOf(cause)}.`, { cause });
  }
}

function writeFresh(path: string, content: string, mode: number): void {
  const { O_WRONLY, O_CREAT, O_EXCL, O_NOFOLLOW } = constants;
  const fd = openSync(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600);
  try {
    writeWhole(fd, Buffer.from(content));
    fchmodSync(fd, mode);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

function isSame(path: string, content: string, mode: number): boolean {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat?.isFile() !== true || (stat.mode & 0o7777) !== mode) return false;
  return readFileSync(path, 'utf8') === content;
}

/** @returns whether anything was removed; links are removed, not followed */
export function removeFile(path: string): boolean {
  try {
    rmSync(path);
    return true;
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) return false;
    throw error;
  }
}
