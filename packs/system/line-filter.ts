import type { LogLine } from '@/agent/collectors/logs/log-reading';
import { decodeText } from '@/common/base/decode-text';
import { namesEscape, withoutColours } from '@/common/monitoring/colour-codes';
import { type LogMatcher, logMatcher } from '@/common/monitoring/log-matcher';
import type { LogWatch } from '@/common/monitoring/watch';

/** A line does not name its encoding, so a pattern with other letters than ASCII tries each. */
const LEGACY_ENCODINGS = [
  'windows-1250',
  'windows-1251',
  'windows-1253',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'windows-1257',
  'windows-874',
  'iso-8859-2',
  'iso-8859-15',
  'koi8-r',
  'ibm850',
  'ibm866',
  'shift_jis',
  'euc-jp',
  'euc-kr',
  'gb18030',
  'big5',
];

export interface LineFilter {
  /** The text of a line that counts, or `undefined`. */
  match(line: LogLine): string | undefined;
  /** Whether the pattern saw only the beginning of a line. */
  isTooLong(line: LogLine): boolean;
}

function matchesAny(matchers: readonly LogMatcher[], texts: readonly string[]): boolean {
  return matchers.some((matcher) => texts.some((text) => matcher.test(text)));
}

/** Patterns and exclusions see each line with and without its colour codes. */
export function lineFilter({ pattern, exclude, ignore_case }: LogWatch): LineFilter {
  const matcher = logMatcher(pattern, ignore_case);
  const exclusions = exclude.map((each) => logMatcher(each, ignore_case));
  const plainExclusions = exclusions.filter((_, at) => !namesEscape(exclude[at] ?? ''));
  const isAscii = !/[^\0-~]/.test([pattern, ...exclude].join(''));
  const encodings = ['windows-1252', 'utf-8', ...LEGACY_ENCODINGS].slice(
    0,
    isAscii ? 1 : undefined,
  );
  const readings = ({ text, isLegacy }: LogLine): string[] => {
    if (!isLegacy) return [text];
    const bytes = Buffer.from(text, 'latin1');
    return encodings.map((each) => decodeText(bytes, [each]));
  };
  const match = (line: LogLine): string | undefined => {
    const texts = readings(line);
    const plain = texts.map(withoutColours).filter((text, at) => text !== texts[at]);
    const found = [...plain, ...texts].find((text) => matcher.test(text));
    if (found === undefined) return undefined;
    return matchesAny(exclusions, texts) || matchesAny(plainExclusions, plain) ? undefined : found;
  };
  return {
    // Its beginning may have been counted before the line was complete.
    match: (line) =>
      line.delivered && match(line.delivered) !== undefined ? undefined : match(line),
    isTooLong: ({ text, isCut }) =>
      (isCut === true || text.length > matcher.lengthMax) && !matcher.test(text),
  };
}
