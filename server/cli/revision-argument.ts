import { InvalidArgumentError } from 'commander';

/**
 * Parses a pack revision number.
 * @throws {InvalidArgumentError}
 */
export function revisionArgument(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a revision number, such as 12.');
}
