import { type ListedItem, parentOf } from '@/common/monitoring/listed-items';
import type { ItemRegistry, PresentItem } from './item-registry';

/** A child item is checked once its parent is remembered, unless an operator has accepted it. */
export function isMonitored(item: ListedItem, registry: ItemRegistry): boolean {
  const name = parentOf(item);
  if (name === undefined) return true;
  const parent = registry.find(name);
  return parent?.isRemembered === true && !parent.accepted?.includes(item.name);
}

/** An accepted child that has left the list alerts again if it returns. */
export function withAccepted(
  item: PresentItem,
  listed: readonly ListedItem[],
  registry: ItemRegistry,
): PresentItem {
  const accepted = registry
    .find(item.name)
    ?.accepted?.filter(
      (child) => item.result.state !== 'ok' || listed.some(({ name }) => name === child),
    );
  return { ...item, accepted };
}

/** A child that leaves the list has recovered only if its parent is OK. */
export function whenChildMissing(
  item: ListedItem,
  present: ReadonlyMap<string, PresentItem>,
): 'ok' | 'keep' | 'forget' | undefined {
  const name = parentOf(item);
  if (name === undefined) return undefined;
  const parent = present.get(name);
  if (parent === undefined) return 'forget';
  return parent.result.state === 'ok' ? 'ok' : 'keep';
}
