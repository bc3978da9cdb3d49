import { posix } from 'node:path';

/** Decodes octal escapes such as `\040`. */
export function unescapeOctal(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
}

/** Removes repeated and trailing slashes. */
export function canonicalPath(path: string): string {
  return posix.normalize(path).replace(/(?<=.)\/$/, '');
}

/** The columns of a line in fstab(5) or /proc/mounts, with a canonical mount point. */
export function columnsOf(line: string): string[] {
  if (line.trimStart().startsWith('#')) return [];
  return line
    .trim()
    .split(/\s+/)
    .map(unescapeOctal)
    .map((column, index) => (index === 1 ? canonicalPath(column) : column));
}

const IMPLIED = new Map([
  ['user', ['noexec', 'nosuid', 'nodev']],
  ['users', ['noexec', 'nosuid', 'nodev']],
  ['owner', ['nosuid', 'nodev']],
  ['group', ['nosuid', 'nodev']],
]);
/** Opposites that are not formed with the prefix `no`. */
const OPPOSITES = new Map([
  ['ro', 'rw'],
  ['async', 'sync'],
  ['soft', 'hard'],
  ['bg', 'fg'],
  ['udp', 'tcp'],
]);
const REPEATABLE = /^(?:x-|device=|comment=)/i;
const DEFAULTS = new Set(['defaults', 'rw', 'suid', 'dev', 'exec', 'auto', 'nouser', 'async']);

/** Adds implied options and resolves conflicts: the last option wins. */
export function effectiveOptions(options: string): string[] {
  const written: string[] = options.match(/(?:"[^"]*"|[^,])+/g) ?? [];
  const byName = new Map<string, string>();
  for (const option of written.flatMap((each) => [each, ...(IMPLIED.get(each) ?? [])])) {
    const name = REPEATABLE.test(option) ? option : option.replace(/^no|=.*/g, '');
    byName.set(OPPOSITES.get(name) ?? name, option);
  }
  return [...byName.values()];
}

/** Equal for lines that mount the same source in the same way. */
export function canonicalMount(line: string): string {
  const [device = '', point, type, options = ''] = columnsOf(line);
  const source = canonicalPath(device)
    .replace(/^(\w+)=(["'])(.*)\2$/, '$1=$3')
    .replace(
      /^\/dev\/disk\/by-((?:part)?(?:uuid|label))\//,
      (_, tag: string) => `${tag.toUpperCase()}=`,
    );
  const flags = effectiveOptions(options).filter((option) => !DEFAULTS.has(option));
  // The source of a tmpfs is only a label.
  return JSON.stringify([type === 'tmpfs' ? '' : source, point, type, flags.sort()]);
}
