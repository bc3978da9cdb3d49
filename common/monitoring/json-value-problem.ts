import { parseJson } from '@/common/base/json';
import { alternativesOf } from './json-alternatives';
import { quoteLargeIntegers } from './json-numbers';

const ONE_VALUE = 'expected one value; write one assertion with != for each value to exclude';

/** Text such as `ready, 3 workers (ok)`, which is plausible as an expected value. */
const SENTENCE = /^(?=.*\p{Ll})(?!.* (?:or|--) )[\p{L}\p{N}][\p{L}\p{N} ,;:.=/()_+-]*$/u;

/** Unquoted text that its author hardly means literally. The first match applies. */
const NOT_LITERAL: readonly (readonly [RegExp, string])[] = [
  [/^(?:nil|undefined)$/i, 'expected null'],
  [/\p{Cf}/u, 'expected a value without invisible characters'],
  [/;|\s(?:#|\/\/|\/\*|--\s)/, 'expected a value without a semicolon or comment'],
  [/[,|]|^[[({]|\s(?:or|and)\s/i, ONE_VALUE],
  [/^[A-Z_]{2,}\/[A-Z_]{2,}$/, ONE_VALUE],
  [/["`´“”„‘‚«»]|^['’]|['’]$/, 'expected one pair of straight quotes around the value'],
  [/^[$@][.[{]/, 'expected a value, not a path or variable'],
  [/^(?:\dxx|\d{3} ?- ?\d{3}|\d+\.\.\d+)$/i, 'expected one value; for a range, use >= and <='],
  [/^(?:\+\d{1,6}(?:\.\d+)?|-?\.\d+)$/, 'expected a number such as 5 or 0.5'],
  [
    /[*\\[]|\.[+?]|^[!^%]|\$$|^\/.+\/[gimsu]*$/,
    "expected a value, not a pattern; use a filter such as checks[?match(@.status, 'UP|OK')]",
  ],
];

/**
 * Why the value of an assertion is probably not what its author means. Compared literally, it
 * would make `=` always false and `!=` always true.
 * @param comparison the operator and the value as written
 */
export function jsonValueProblem(comparison: string): string | undefined {
  const [, operator, value] = /^([!=]=*)\s*(.*)$/s.exec(comparison) ?? [];
  if (value === undefined || /^'[^']*'$/.test(value)) return undefined;
  const parsed = parseJson(value);
  const isNegated = operator?.startsWith('!');
  if (parsed === undefined) return unquotedProblem(value, isNegated === true);
  if (isNegated && Array.isArray(parsed) && parsed.length > 0) return ONE_VALUE;
  return typeof parsed === 'object' && quoteLargeIntegers(value) !== value
    ? 'expected an integer beyond 2^53 as the whole value, such as ids[0] = NUMBER'
    : undefined;
}

function unquotedProblem(value: string, isNegated: boolean): string | undefined {
  if (!isNegated && /[ ,;(]/.test(value) && SENTENCE.test(value)) return undefined;
  const isWordList = isNegated && /^[A-Z_]{2,}(?: +[A-Z_]{2,})+$/.test(value);
  const problem = isWordList ? ONE_VALUE : NOT_LITERAL.find(([form]) => form.test(value))?.[1];
  if (problem === undefined) return undefined;
  const advice =
    problem === ONE_VALUE && !isNegated ? 'expected one value, not alternatives' : problem;
  if (advice === ONE_VALUE && alternativesOf(value).length > 0)
    return `${advice}. To compare the whole text only, put it in straight quotes: ${JSON.stringify(value)}`;
  return `${advice}. It is compared as literal text; if that is meant, put it in straight quotes: ${JSON.stringify(value)}`;
}
