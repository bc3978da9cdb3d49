import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { FileFacts, FileReader } from './file-reader';

const LINKS_MAX = 16;
/** The limit of Linux. */
const PATH_LINKS_MAX = 40;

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

/**
 * Resolves every symlink in a path, as the kernel would.
 * @returns `kind` is absent if nothing can be opened at the path
 */
export async function resolveLinks(
  written: string,
  files: FileReader,
): Promise<{ readonly path: string; readonly kind?: FileFacts['kind'] | undefined }> {
  const names = written.split('/');
  let path = '/';
  let kind: FileFacts['kind'] | undefined = 'directory';
  for (let links = 0; names.length > 0 && kind === 'directory' && links <= PATH_LINKS_MAX;) {
    const next = posix.join(path, names.shift() ?? '');
    const found = next === '/' ? 'directory' : (await files.facts(next))?.kind;
    if (found !== 'link') {
      [path, kind] = [next, found];
      continue;
    }
    const target = (await files.link(next)) ?? '';
    links += 1;
    names.unshift(...target.split('/'));
    if (target.startsWith('/')) path = '/';
  }
  return names.length === 0 ? { path, kind } : { path: posix.join(path, ...names) };
}
