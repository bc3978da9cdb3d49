import { AppError } from '@/common/base/errors';
import { nearest } from '@/common/base/nearest';

/** Longer names are not worth a spelling suggestion. */
const NAME_LENGTH_MAX = 64;

/** NOT_FOUND with a suggested name, or else the list of all names. */
export function unknownCollector(name: string, known: readonly string[]): AppError {
  const shown = name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX - 1)}…` : name;
  const near = shown === name ? nearest(name, known) : undefined;
  const all = [...known].sort().join(', ');
  const hint = near === undefined ? `Available: ${all || 'none'}.` : `Did you mean ${near}?`;
  return new AppError('NOT_FOUND', `Collector ${shown} not found. ${hint}`);
}
