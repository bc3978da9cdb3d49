import type { StatusKind } from '@/app/_components/ui/status';
import type { CheckCounts } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import type { NodeCounts } from '@/common/fleet/node';

/** The status of the counter for one check state. Zero is OK only if some check has a result. */
export function checkCounterStatus(counts: CheckCounts, state: 'critical' | 'warning'): StatusKind {
  if (counts[state] > 0) return state;
  if (counts.ok + counts.warning + counts.critical > 0) return 'ok';
  return counts.pending > 0 ? 'pending' : 'unknown';
}

/** The status of the counter for nodes that stopped reporting. */
export function nodeCounterStatus({ live, stale, down, unreporting }: NodeCounts): StatusKind {
  if (down + stale + unreporting > 0) return 'critical';
  return live > 0 ? 'ok' : 'pending';
}

export type Mood = 'ok' | 'warning' | 'critical' | 'unknown';

/** The wall display's summary of node statuses, incident severities and monitor states. */
export function moodOf(
  nodes: readonly StatusKind[],
  incidents: readonly StatusKind[],
  monitors: readonly CheckState[],
): Mood {
  const kinds = new Set<StatusKind>([
    ...nodes,
    ...incidents,
    ...monitors.map((state) => (state === 'stale' ? 'unknown' : state)),
  ]);
  if (kinds.has('critical') || kinds.has('stale')) return 'critical';
  if (kinds.has('warning') || kinds.has('unknown')) return 'warning';
  return nodes.includes('ok') ? 'ok' : 'unknown';
}
