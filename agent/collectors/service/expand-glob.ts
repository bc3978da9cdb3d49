import { posix } from 'node:path';

interface Directories {
  names(directory: string): Promise<readonly string[]>;
}

/** Matching paths in the order of glob(3). */
export async function expandGlob(pattern: string, files: Directories): Promise<string[]> {
  if (!/[*?[]/.test(pattern)) return [pattern];
  const matcher = globMatcher(posix.basename(pattern));
  const paths: string[] = [];
  for (const directory of await expandGlob(posix.dirname(pattern), files)) {
    const names = (await files.names(directory)).filter((name) => matcher.test(name));
    paths.push(...names.map((name) => posix.join(directory, name)));
  }
  return paths.sort();
}

function globMatcher(pattern: string): RegExp {
  const source = pattern.replace(/\[!?[\w.-]+\]|\*+|\W/g, (part) => {
    if (part.startsWith('*')) return '.*';
    if (part === '?') return '.';
    return part.length > 1 ? part.replace('!', '^') : `\\${part}`;
  });
  return new RegExp(`^${pattern.startsWith('.') ? '' : '(?!\\.)'}${source}$`, 's');
}
