import { messageOf } from '@/common/base/errors';
import { OperationError } from './errors';
import { LIMITS, type Meter } from './limits';

/**
 * Linear-time regular expressions. JavaScript's engine can backtrack for minutes on 30 characters,
 * so it is never used for user patterns.
 */
export interface Regex {
  /** @throws {Error} if the pattern is invalid */
  compile(pattern: string, options: { readonly ignoreCase: boolean }): Pattern;
}

export interface Pattern {
  /** Worst-case number of states tested per character. */
  readonly size: number;
  /** Whether it matches anywhere in the text. */
  test(text: string): boolean;
  /** Non-overlapping matches. Group 0 is the whole match; an unmatched group is empty. */
  matches(text: string): Iterable<{ start: number; end: number; groups: readonly string[] }>;
}

/** Maximum state-character comparisons per search: 40 ms at worst. */
const WORK_MAX = 4_000_000;

/** Linear time can still be slow: about 30 copies of `.{1000}` take 20 s on 65,000 characters. */
export function isSearchable(pattern: Pattern, text: string): boolean {
  return pattern.size * text.length <= WORK_MAX;
}

/** @throws {OperationError} if the pattern is invalid or too long */
export function compiledPattern(regex: Regex, pattern: string, ignoreCase: boolean): Pattern {
  if (pattern.length > LIMITS.patternLength) {
    throw new OperationError(`a pattern can have at most ${LIMITS.patternLength} characters.`);
  }
  try {
    return regex.compile(pattern, { ignoreCase });
  } catch (error) {
    throw new OperationError(`invalid pattern: ${messageOf(error)}.`);
  }
}

/** Compiles a pattern and charges the meter for one search of `text`. @throws {OperationError} */
export function searchablePattern(
  pattern: string,
  text: string,
  { regex, meter }: { readonly regex: Regex | undefined; readonly meter: Meter },
): Pattern {
  if (regex === undefined) throw new OperationError('regular expressions are not available here.');
  const compiled = compiledPattern(regex, pattern, false);
  if (!isSearchable(compiled, text))
    throw new OperationError('the string is too long for this pattern.');
  meter.read(compiled.size * (text.length + 16));
  return compiled;
}
