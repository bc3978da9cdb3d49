import { AppError, messageOf } from '@/common/base/errors';
import { createRegex } from '@/common/expression/re2-regex';
import { compiledPattern, isSearchable } from '@/common/expression/regex';

const regex = createRegex();

/**
 * Matches lines with a rule's RE2 expression.
 * @param what the pattern's name in errors, such as `match`
 * @throws {AppError} INVALID for an invalid pattern; the matcher throws for an overly costly line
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
