import { parseJson } from '@/common/base/json';

/**
 * The words of an explicit list such as `DOWN|FAILED` or `[DOWN, FAILED]`, which would exclude
 * nothing as one text. `EU,US`, `N/A` and `NOT READY` are values that a response can have.
 */
export function alternativesOf(expected: string): readonly string[] {
  if (typeof parseJson(expected) === 'string' || !/^[[({"']|\||\sor\s/i.test(expected)) return [];
  const words = expected
    .replace(/^[[({](.*)[\])}]$/s, '$1')
    .split(/[,|]|\s(?:or|and)\s/i)
    .map((word) => word.trim().replace(/^(["'])(.*)\1$/s, '$2'));
  return words.every((word) => /^[\w.-]+$/.test(word)) ? words : [];
}
