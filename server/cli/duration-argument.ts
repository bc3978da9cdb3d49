import { InvalidArgumentError } from 'commander';
import { DURATION_FORM, parseDuration } from '@/common/base/duration';

/** What somebody wrote for a time, in milliseconds. @throws {InvalidArgumentError} for anything else */
export function durationArgument(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs !== undefined) return durationMs;
  throw new InvalidArgumentError(`Expected ${DURATION_FORM}.`);
}
