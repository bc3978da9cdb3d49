import { AppError, messageOf } from '@/common/base/errors';
import { createRegex } from '@/common/expression/re2-regex';
import { compiledPattern, isSearchable } from '@/common/expression/regex';

const regex = createRegex();

/**
 * Tells lines by a regular expression of a rule (RE2).
 * @param what names the pattern in a message: `match`
 * @throws {AppError} INVALID for a wrong pattern; the test does for a line that would take too long
 */
export function linePattern(
  text: string,
  what: string,
  ignoreCase = false,
): (line: string) => boolean {
  let pattern: ReturnType<typeof compiledPattern>;
  try {
    pattern = compiledPattern(regex, text, ignoreCase);
  } catch (cause) {
    throw new AppError('INVALID', `${what}: ${messageOf(cause)}`, { cause });
  }
  return (line) => {
    if (isSearchable(pattern, line)) return pattern.test(line);
    const message = `${what}: the pattern is too expensive for a line in this file`;
    throw new AppError('INVALID', message);
  };
}
