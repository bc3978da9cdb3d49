import { createRegex } from '@/common/expression/re2-regex';
import { compiledPattern } from '@/common/expression/regex';

const regex = createRegex();

/** Bounds the time for one line of the maximum length. */
const STATES_MAX = 500;
/** Without repetitions or groups, a pattern cannot backtrack, so the faster native engine is safe. */
const PLAIN = /^(?:[\w |:;,=/'"<>@#%&!.^$-]|\\[bdw.()[\]])+$/;

/** @throws {Error} for an invalid or overly expensive RE2 pattern */
export function logMatcher(source: string, ignoreCase: boolean): { test(line: string): boolean } {
  const pattern = compiledPattern(regex, source, ignoreCase);
  if (PLAIN.test(source)) return new RegExp(source, ignoreCase ? 'i' : '');
  if (pattern.size > STATES_MAX)
    throw new Error('the pattern is too complex; use fewer repetitions');
  return pattern;
}
