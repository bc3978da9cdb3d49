import { NODE_STATUSES, type NodeCounts, type NodeStatusName } from '@/common/fleet/node';

/**
 * By what the list can be narrowed down: the states that every fleet has, and of those that are not
 * let in only what there is, or what is asked for.
 */
export function statusesShown(
  counts: NodeCounts,
  chosen: NodeStatusName | null,
): readonly NodeStatusName[] {
  return NODE_STATUSES.filter((one) => USUAL.has(one) || one === chosen || counts[one] > 0);
}

const USUAL: ReadonlySet<NodeStatusName> = new Set(['live', 'stale', 'pending']);

/** The number of nodes in any status. */
export function sumOf(counts: NodeCounts): number {
  return NODE_STATUSES.reduce((sum, one) => sum + counts[one], 0);
}
