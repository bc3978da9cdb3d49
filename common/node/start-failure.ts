import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { AppError } from '@/common/base/errors';
import { hasErrno } from './atomic-file';

/**
 * Converts a file system error at startup into a message that suggests a fix.
 * @param directory the data directory
 * @returns other errors unchanged
 */
export function startFailure(error: unknown, directory: string): unknown {
  const reason = reasonOf(error, directory);
  return reason === undefined ? error : new AppError('INVALID', reason, { cause: error });
}

function reasonOf(error: unknown, directory: string): string | undefined {
  if (AppError.is(error)) return undefined;
  if (hasErrno(error, 'ENOSPC', 'EDQUOT')) {
    return `The disk containing ${directory} is full. Free some space, or choose another data directory with --data.`;
  }
  if (hasErrno(error, 'EACCES', 'EROFS', 'EPERM')) {
    return `${directory} is not writable by this user. Choose another data directory with --data.`;
  }
  if (hasErrno(error, 'ENOTDIR', 'EEXIST')) {
    const file = blockingFile((error as NodeJS.ErrnoException).path ?? directory);
    return `${file} is not a directory. Move it, or choose another data directory with --data.`;
  }
  return undefined;
}

/** The path prefix that exists but is not a directory. */
function blockingFile(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : blockingFile(dirname(path));
}
