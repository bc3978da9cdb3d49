import type { FileReader } from '../../files/file-reader';
import { readLinked } from '../../files/read-linked';
import { linesOf } from '../text-finding';

/** A file hides its namesakes in earlier directories. /run is omitted because a reboot clears it. */
const DIRECTORIES = ['/lib', '/usr/lib', '/usr/local/lib', '/etc'];

export interface SysctlSetting {
  readonly path: string;
  readonly value: string;
}

/** The path under /proc/sys. In a dotted key, a slash stands for a dot, as in `conf.eth0/100`. */
export function sysctlPath(key: string): string {
  if (/^[^.]*\//.test(key)) return key.replace(/^\//, '');
  return key.replace(/[./]/g, (separator) => (separator === '.' ? '/' : '.'));
}

/** The kernel accepts hexadecimal and octal numbers, and ignores a comment after them. */
export function canonicalSysctlValue(value: string): string {
  const numbers = value
    .replace(/\s[#;].*/s, '')
    .trim()
    .split(/\s+/);
  if (!numbers.every((word) => /^(?:0x[\da-f]+|0[0-7]*|-?[1-9]\d*)$/i.test(word)))
    return value.trim().split(/\s+/).join(' ');
  return numbers.map((word) => BigInt(word.replace(/^0(?=\d)/, '0o'))).join(' ');
}

/** The value that a line of sysctl.conf(5) assigns to `key`, if any. */
export function assignedValue(line: string, key: string): string | undefined {
  const [, name = '', value = ''] = /^\s*-?([^\s=]+)\s*=(.*)$/s.exec(line) ?? [];
  if (name === '' || name.startsWith('#')) return undefined;
  return sysctlPath(name) === sysctlPath(key) ? canonicalSysctlValue(value) : undefined;
}

/** The last assignment to `key` in one file. */
export async function settingIn(
  file: string,
  key: string,
  files: FileReader,
): Promise<SysctlSetting | undefined> {
  const { path, text } = await readLinked(file, files);
  const value = linesOf(text)
    .flatMap((line) => assignedValue(line, key) ?? [])
    .at(-1);
  return value === undefined ? undefined : { path, value };
}

/** The assignment that wins in sysctl.d(5). Glob patterns never override one, so they are ignored. */
export async function bootSetting(
  key: string,
  files: FileReader,
): Promise<SysctlSetting | undefined> {
  const paths = new Map<string, string>();
  for (const directory of DIRECTORIES) {
    if (!(await isDirectory(directory, files))) continue;
    for (const name of await files.names(`${directory}/sysctl.d`)) {
      if (/^[^.].*\.conf$/.test(name)) paths.set(name, `${directory}/sysctl.d/${name}`);
    }
  }
  for (const [, path] of [...paths].sort(([left], [right]) => (left < right ? 1 : -1))) {
    const setting = await settingIn(path, key, files);
    if (setting !== undefined) return setting;
  }
  return undefined;
}

/** False if any component is a symlink, as /lib or /usr/local can be. */
async function isDirectory(path: string, files: FileReader): Promise<boolean> {
  if (path === '') return true;
  const parent = path.slice(0, path.lastIndexOf('/'));
  return (await isDirectory(parent, files)) && (await files.facts(path))?.kind === 'directory';
}
