import type { TimelineEntry } from '@/common/fleet/timeline';

/** Merges and deduplicates entries, sorted newest first and then by insertion order. */
export function mergeEntries(
  shown: readonly TimelineEntry[],
  arrived: readonly TimelineEntry[],
): readonly TimelineEntry[] {
  const all = new Map([...shown, ...arrived].map((entry) => [entry.id, entry]));
  return [...all.values()].sort((a, b) => b.atMs - a.atMs || Number(b.id) - Number(a.id));
}
