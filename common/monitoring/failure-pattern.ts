import { messageOf } from '@/common/base/errors';
import { createRegex } from '@/common/expression/re2-regex';
import type { Pattern } from '@/common/expression/regex';
import { deadPattern } from './dead-patterns';
import { withGrepSyntax } from './grep-syntax';

export const FAILURE_PATTERN_LENGTH_MAX = 200;
/** Bounds the time of a search, which counted repetitions multiply. */
const STATES_MAX = 250;
const regex = createRegex();

/** @throws {Error} if the pattern is invalid */
export function compileFailurePattern(source: string): Pattern {
  return regex.compile(withGrepSyntax(source), { ignoreCase: false });
}

/** Why the `failure_pattern` of a heartbeat cannot be used. */
export function failurePatternProblem(source: string): string | undefined {
  if (/[\r\n]/.test(source)) return 'expected one line; separate alternatives with |';
  try {
    const pattern = compileFailurePattern(source);
    if (pattern.size > STATES_MAX)
      return `expected at most ${STATES_MAX} states, found ${pattern.size}; replace a count such as {100} with +`;
    // Like a log file, the output is searched line by line.
    const filter = { source: '/', pattern: source, exclude: [], ignore_case: false };
    return pattern.test('')
      ? 'expected a pattern that does not match empty text, such as ERROR|FATAL'
      : deadPattern(filter)?.message;
  } catch (error) {
    return `expected an RE2 pattern such as ERROR|FATAL (${messageOf(error)})`;
  }
}
