import { InvalidArgumentError } from 'commander';
import { DURATION_FORM, parseDuration } from '@/common/base/duration';

/**
 * Parses a duration into milliseconds.
 * @throws {InvalidArgumentError} if invalid
 */
export function durationArgument(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs !== undefined) return durationMs;
  throw new InvalidArgumentError(`Expected ${DURATION_FORM}.`);
}
