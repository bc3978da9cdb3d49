import { formatPlural } from '@/common/base/format';
import type { NodeCounts } from '@/common/fleet/node';

/** Empty-state text for when nothing needs attention. */
export function noProblemsText({ pending, live }: NodeCounts): string {
  if (live + pending === 0) return 'No open alerts. No node is reporting.';
  if (pending === 0)
    return 'No problems. All nodes are reporting, and no checks or collectors are failing.';
  const those = formatPlural(pending, 'node has', 'nodes have');
  return `No problems so far. ${those} not reported yet.`;
}
