import { matchesPattern } from '@/common/fleet/exec-allowlist';

const COMPRESSED = /\.(?:gz|xz|bz2|zst|lz4|zip|7z|lzma|lz|br|Z)$/;
const MONTH = /(?<![a-z])(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(?![a-z])/gi;
/** An index or a date, as in `.1`, `-20270101` and `__2027-01-01T10-00-00Z`. */
const STAMP = /^(?:[._-]*\d[\d._:+ TZW-]*|[._-]old)$/;
/** A UUID, a hexadecimal or decimal number, or a weekday. */
const VARIABLE =
  /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{8,}|\d+|\b(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?\b/gi;

export function isCompressed(name: string): boolean {
  return COMPRESSED.test(name);
}

export function withoutCompression(name: string): string {
  return name.replace(COMPRESSED, '');
}

/** As in a shell, `*` does not match the dot of a hidden file, such as an editor's swap file. */
export function matchesName(name: string, pattern: string): boolean {
  return (
    matchesPattern(`.${name}`, `.${pattern}`) && name.startsWith('.') === pattern.startsWith('.')
  );
}

/**
 * How a name derives from that of a log. `app.log.1` has a `suffix` and is a rotated file.
 * `app-2.log` has an `infix`, and may also be the log of another program.
 */
export function rotationOf(name: string, log: string): 'suffix' | 'infix' | undefined {
  const dot = log.lastIndexOf('.');
  const [stem, ext] = dot > 0 ? [log.slice(0, dot), log.slice(dot)] : [log, ''];
  if (!name.startsWith(stem)) return undefined;
  const plain = withoutCompression(name);
  if (plain === log) return name === log ? undefined : 'suffix';
  const isStamp = (text: string): boolean => STAMP.test(text.replace(MONTH, '1'));
  const rest = plain.slice(stem.length);
  // The extension may follow the stamp again, or be added to a log that has none.
  const stamp = rest.slice(ext.length).replace(/\.(?:log|txt)$/, '');
  if (rest.startsWith(ext) && isStamp(stamp)) return /^\d/.test(stamp) ? 'infix' : 'suffix';
  return rest.endsWith(ext) && isStamp(rest.slice(0, rest.length - ext.length))
    ? 'infix'
    : undefined;
}

/** Equal for the files that one rotation scheme produces. */
export function schemeOf(name: string): string {
  return withoutCompression(name).replace(MONTH, '1').replace(VARIABLE, '#');
}
