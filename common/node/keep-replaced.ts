import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { writeFileAtomic } from './atomic-file';

/** Hidden, so that nothing loads or pushes it. */
const REPLACED = '.replaced';

/**
 * Copies files below `root` that are about to be overwritten or deleted.
 * @returns the new folder with the copies; undefined without files
 */
export function keepReplaced(root: string, paths: readonly string[]): string | undefined {
  if (paths.length === 0) return undefined;
  const parent = join(root, REPLACED);
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  // The copies may contain passwords.
  writeFileAtomic(join(parent, '.gitignore'), '*\n');
  const numbers = readdirSync(parent).map(Number).filter(Number.isSafeInteger);
  const folder = join(parent, String(Math.max(0, ...numbers) + 1));
  for (const path of paths) {
    const copy = join(folder, relative(root, path));
    mkdirSync(dirname(copy), { recursive: true });
    writeFileAtomic(copy, readFileSync(path));
  }
  return folder;
}
