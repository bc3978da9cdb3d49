import { posix } from 'node:path';
import { AppError } from '@/common/errors';
import type { FileReader } from './files/file-reader';
import { linesOf } from './text-finding';

const DIRECTORY = '/etc/ssh';
/** As sshd itself has it: `SERVCONF_MAX_DEPTH`. */
const DEPTH_MAX = 16;

/** A line that counts for some connection. */
export interface SshdSetting {
  /** In small letters. */
  readonly keyword: string;
  readonly value: string;
  readonly path: string;
  /** It stands below `Match`, and outranks what is said for all. */
  readonly isForSome: boolean;
}

/**
 * The settings of sshd as it reads them: what `Include` names stands in its place, and of several
 * values the first one counts. Below `Match` each one counts for somebody.
 * @throws {AppError} INVALID for a file that cannot be read
 */
export async function readSshdSettings(
  path: string,
  files: FileReader,
): Promise<readonly SshdSetting[]> {
  const general = new Set<string>();
  return (await readLines({ path, isForSome: false, depth: 0 }, files)).filter((line) => {
    if (line.isForSome) return true;
    const isFirst = !general.has(line.keyword);
    general.add(line.keyword);
    return isFirst;
  });
}

interface Place extends Pick<SshdSetting, 'path' | 'isForSome'> {
  readonly depth: number;
}

async function readLines(
  { path, depth, ...place }: Place,
  files: FileReader,
): Promise<SshdSetting[]> {
  if (depth > DEPTH_MAX) throw new AppError('INVALID', `${path} is included too deeply`);
  // Red Hat and systemd link what is included.
  const target = await files.link(path);
  if (target !== undefined) {
    const linked = posix.resolve(posix.dirname(path), target);
    return readLines({ ...place, path: linked, depth: depth + 1 }, files);
  }
  const found: SshdSetting[] = [];
  // A `Match` in an included file ends with it.
  let { isForSome } = place;
  for (const { keyword, value } of linesOf((await files.text(path)) ?? '').flatMap(settingOf)) {
    if (keyword === 'match') isForSome = value.toLowerCase() !== 'all';
    else if (keyword !== 'include') found.push({ keyword, value, path, isForSome });
    else {
      for (const inner of await includedBy(value, files))
        found.push(...(await readLines({ path: inner, isForSome, depth: depth + 1 }, files)));
    }
  }
  return found;
}

/** Nothing of an empty line and of a comment. */
function settingOf(line: string): Pick<SshdSetting, 'keyword' | 'value'>[] {
  const [, keyword, value = ''] = /^\s*([A-Za-z]\w*)(?:\s*=\s*|\s+)(.*)$/.exec(line) ?? [];
  if (keyword === undefined) return [];
  return [{ keyword: keyword.toLowerCase(), value: value.replaceAll('"', '').trim() }];
}

/** In the order of their names, as glob(7) has them; wild cards are known in the last name alone. */
async function includedBy(patterns: string, files: FileReader): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const pattern of patterns.split(/\s+/).filter(Boolean)) {
    const [folder, name] = [posix.dirname(pattern), posix.basename(pattern)];
    const directory = posix.resolve(DIRECTORY, folder);
    const names = (await files.names(directory)).filter((each) => matchesGlob(each, name));
    paths.push(...names.sort().map((each) => posix.join(directory, each)));
  }
  return paths;
}

function matchesGlob(name: string, pattern: string): boolean {
  if (name.startsWith('.') && !pattern.startsWith('.')) return false;
  const parts = pattern.split(/([*?])/).map((part) => {
    if (part === '*') return '.*';
    return part === '?' ? '.' : part.replaceAll(/[.+^${}()|[\]\\]/g, '\\$&');
  });
  return new RegExp(`^${parts.join('')}$`, 's').test(name);
}
