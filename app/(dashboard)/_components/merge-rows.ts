import type { NodeRow } from '@/common/fleet/node';

/**
 * Updates rows in place and inserts new ones by name. Ignores outdated rows, which can arrive after
 * a reconnect.
 */
export function mergeRows(
  shown: readonly NodeRow[],
  arrived: readonly NodeRow[],
): readonly NodeRow[] {
  const newer = new Map(arrived.map((row) => [row.id, row]));
  const merged = shown.map((row) => {
    const update = newer.get(row.id);
    newer.delete(row.id);
    return update !== undefined && (update.lastReportMs ?? 0) >= (row.lastReportMs ?? 0)
      ? update
      : row;
  });
  if (newer.size === 0) return merged;
  return [...merged, ...newer.values()].sort((a, b) => a.name.localeCompare(b.name));
}

/** Keeps the held rows in place. The place of one that is gone goes to the first of the others. */
export function inHeldOrder(rows: readonly NodeRow[], heldIds: readonly string[]): NodeRow[] {
  const others = rows.filter(({ id }) => !heldIds.includes(id));
  return heldIds.flatMap((heldId) => rows.find(({ id }) => id === heldId) ?? others.shift() ?? []);
}
