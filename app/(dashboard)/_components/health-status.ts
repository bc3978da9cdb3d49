import { counterOf } from '@/app/_components/counter';
import type { StatusKind } from '@/app/_components/ui/status';
import type { ProblemSummary } from '@/common/alerting/problem-summary';
import type { NodeCounts } from '@/common/fleet/node';

/** The status of the counter for nodes that stopped reporting. */
export function nodeCounterStatus({ live, stale, down, unreporting }: NodeCounts): StatusKind {
  if (down + stale + unreporting > 0) return 'critical';
  return live > 0 ? 'ok' : 'pending';
}

export type Mood = 'ok' | 'warning' | 'critical' | 'unknown';

/** The wall display's summary of node statuses and of everything that is counted. */
export function moodOf(nodes: readonly StatusKind[], summary: ProblemSummary): Mood {
  const counted = Object.values(summary).map((counts) => counterOf(counts).kind);
  const kinds = new Set([
    ...nodes,
    ...counted.map((kind) => (kind === 'stale' ? 'unknown' : kind)),
  ]);
  if (kinds.has('critical') || kinds.has('stale')) return 'critical';
  if (kinds.has('warning') || kinds.has('unknown')) return 'warning';
  return nodes.includes('ok') ? 'ok' : 'unknown';
}
