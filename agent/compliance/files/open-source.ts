import type { FileHandle } from 'node:fs/promises';
import { AppError } from '@/common/base/errors';
import { openParent } from './directory-handle';
import { failureReason } from './failure-reason';
import { openFile } from './file-reader';

/**
 * Opens the source of a copy without following symlinks.
 * @throws {AppError} INVALID unless it is a readable regular file
 */
export async function openSource(root: string, path: string): Promise<FileHandle> {
  await using held = await openParent(root, path);
  if (held === undefined) throw new AppError('INVALID', `${path} does not exist`);
  const file = await openFile(held).catch((cause: unknown) => {
    throw new AppError('INVALID', `${path} cannot be read: ${failureReason(cause)}`, { cause });
  });
  if ((await file.stat()).isFile()) return file;
  await file.close();
  throw new AppError('INVALID', `${path} is not a regular file`);
}
