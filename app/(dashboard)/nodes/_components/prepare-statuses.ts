import { NODE_STATUSES, type NodeCounts, type NodeStatusName } from '@/common/fleet/node';

/** Status filter options. Unadmitted statuses appear only if present or selected. */
export function visibleStatuses(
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
