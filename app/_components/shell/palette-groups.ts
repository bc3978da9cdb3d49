import { type Findable, fuzzyDistance, queryWords } from '@/common/base/fuzzy';
import { PALETTE_GROUPS, type PaletteGroup } from './palette-item';

interface Grouped extends Findable {
  readonly group: PaletteGroup;
}

/**
 * Orders groups by their best match, so that `sign out` ranks the action above checks that contain
 * those letters.
 */
export function arrange<T extends Grouped>(items: readonly T[], query: string): readonly T[] {
  const words = queryWords(query);
  const groups = PALETTE_GROUPS.map((group) => {
    const members = items.filter((item) => item.group === group);
    return { members, distance: group === 'Search elsewhere' ? FAR : nearestOf(members, words) };
  });
  // With an empty query all groups tie and keep their order.
  return groups
    .sort((left, right) => left.distance - right.distance)
    .flatMap(({ members }) => members);
}

/** Uses whole scores so that small differences in name length do not reorder groups. */
function nearestOf(items: readonly Grouped[], words: readonly string[]): number {
  if (words.length === 0) return 0;
  const distances = items.map(({ label }) => fuzzyDistance(words, label) ?? FAR);
  return Math.floor(Math.min(FAR, ...distances));
}

/** Score for keyword-only matches and unfiltered items. */
const FAR = 1_000;
