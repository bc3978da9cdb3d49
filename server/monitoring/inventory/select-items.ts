import {
  compareInstalled,
  isOrderedManager,
} from '@/common/base/package-versions/compare-installed';
import type { GapReason } from '@/common/fleet/inventory';
import { satisfies, type VersionSearch } from '@/common/fleet/version-search';
import type { InventoryItem, NodeItems } from './inventory-sources';

export interface Selection {
  readonly items: readonly InventoryItem[];
  /** The node has the compared package, in any version. */
  readonly isInstalled?: boolean;
}

export function keyOf({ name, detail, note }: InventoryItem): string {
  return `${name} ${detail} ${note}`;
}

/** @param text lower case */
export function selectByText({ items }: NodeItems, text: string): Selection {
  return { items: items.filter((item) => keyOf(item).toLowerCase().includes(text)) };
}

/** @returns the reason if the comparison cannot be decided for this node */
export function selectByVersion(
  { items, isTruncated, manager }: NodeItems,
  search: VersionSearch,
): Selection | GapReason {
  // A package of another architecture is listed as `name:i386`.
  const named = items.filter(({ name }) => `${name.toLowerCase()}:`.startsWith(`${search.name}:`));
  if (named.length === 0) return isTruncated ? 'truncated' : { items: [] };
  if (!isOrderedManager(manager))
    return manager === undefined ? 'unknown-manager' : 'unknown-order';
  const matching: InventoryItem[] = [];
  for (const item of named) {
    const order = compareInstalled(manager, item.detail, search.version);
    if (order === undefined) return 'invalid-version';
    if (satisfies(search, order)) matching.push(item);
  }
  return { items: matching, isInstalled: true };
}
