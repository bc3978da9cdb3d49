import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { FileReader } from './file-reader';

const LINKS_MAX = 16;

/** Reads a system configuration file through symlinks. A missing or masked file is empty. */
export async function readLinked(
  file: string,
  files: FileReader,
): Promise<{ readonly path: string; readonly text: string }> {
  let path = file;
  for (let count = 0; count < LINKS_MAX; count++) {
    if (path === '/dev/null') return { path, text: '' };
    const target = await files.link(path);
    if (target === undefined) return { path, text: (await files.text(path)) ?? '' };
    path = posix.resolve(posix.dirname(path), target);
  }
  throw new AppError('INVALID', `${file} has too many levels of symlinks`);
}
