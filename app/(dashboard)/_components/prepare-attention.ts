import type { NodeCounts } from '@/common/domain/node';
import { formatPlural } from '@/common/format';

/** What there is to say when nothing asks for a person. */
export function calmWords({ pending }: NodeCounts): string {
  if (pending === 0)
    return 'Nothing. Every node reports, every check is well, every collector works.';
  const those = formatPlural(pending, 'node has', 'nodes have');
  return `Nothing so far. ${those} not reported yet.`;
}
