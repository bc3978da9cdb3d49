import { AppError } from '@/common/base/errors';
import { nearest } from '@/common/base/nearest';

/** The maximum length of a requested name in a response. */
const NAME_LENGTH = 60;
const NAMES_MAX = 50;

/**
 * Finds an active definition.
 * @param entries by ID (pack and file)
 * @param noun such as `check`
 * @param name `linux.memory`, or `memory` if unambiguous
 * @param isLikely whether an unqualified name may mean this entry
 * @throws {AppError} NOT_FOUND with suggestions
 */
export function findDefinition<Entry>(
  entries: ReadonlyMap<string, Entry>,
  noun: string,
  name: string,
  isLikely: (entry: Entry) => boolean = () => true,
): Entry {
  const whole = entries.get(name);
  if (whole !== undefined) return whole;
  const named = [...entries].filter(([id]) => id.slice(id.indexOf('.') + 1) === name);
  const likely = named.filter(([, entry]) => isLikely(entry));
  const [only, another] = likely.length === 1 ? likely : named;
  if (only !== undefined && another === undefined) return only[1];
  const asked = name.slice(0, NAME_LENGTH);
  throw new AppError(
    'NOT_FOUND',
    another === undefined
      ? `Unknown ${noun} ${asked}. ${hint(asked, [...entries.keys()])}`
      : `Several packs have a ${noun} ${asked}: specify one of ${listOf(named.map(([id]) => id))}.`,
  );
}

function hint(asked: string, ids: readonly string[]): string {
  const near = nearestId(asked, ids);
  return near === undefined ? `Available: ${listOf(ids) || 'none'}.` : `Did you mean ${near}?`;
}

function listOf(ids: readonly string[]): string {
  return ids.slice(0, NAMES_MAX).join(', ');
}

/** Compares only the part of the ID that was given. */
function nearestId(asked: string, ids: readonly string[]): string | undefined {
  if (asked.includes('.')) return nearest(asked, ids);
  const byName = new Map(ids.map((id) => [id.slice(id.indexOf('.') + 1), id]));
  return byName.get(nearest(asked, [...byName.keys()]) ?? '');
}
