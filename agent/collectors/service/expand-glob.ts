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

const CLASSES: Readonly<Record<string, string>> = {
  alnum: 'A-Za-z0-9',
  alpha: 'A-Za-z',
  blank: ' \\t',
  cntrl: '\\0-\\x1f\\x7f',
  digit: '0-9',
  graph: '!-~',
  lower: 'a-z',
  print: ' -~',
  punct: '!-/:-@\\[-`{-~',
  space: '\\s',
  upper: 'A-Z',
  xdigit: '0-9A-Fa-f',
};

function globMatcher(pattern: string): RegExp {
  const parts = /\\.|\[[!^]?\]?(?:\[:\w+:\]|[^\]])*\]|\*+|\W/gs;
  const source = pattern.replace(parts, (part) => {
    if (part.startsWith('*')) return '.*';
    if (part === '?') return '.';
    if (part.startsWith('[') && part.length > 2) return bracketSource(part);
    return part.replace(/^\\(?=.)/s, '').replace(/\W/g, '\\$&');
  });
  return new RegExp(`^${pattern.startsWith('.') ? '' : '(?!\\.)'}${source}$`, 's');
}

function bracketSource(bracket: string): string {
  const [, negation, members = ''] = /^\[([!^])?(.*)\]$/s.exec(bracket) ?? [];
  const source = members.replace(/\[:(\w+):\]|(.)-(.)|./gs, (all, name, from, to) => {
    if (name !== undefined) return CLASSES[name] ?? '';
    if (from === undefined) return all.replace(/\W/, '\\$&');
    return from > to ? '' : [from, to].map((end) => end.replace(/\W/, '\\$&')).join('-');
  });
  return `[${negation ? '^' : ''}${source}]`;
}
