import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { Attention, NodeCounts } from '@/common/fleet/node';

/** Empty-state text for when nothing needs attention. */
export function noProblemsText({ pending, live }: NodeCounts): string {
  if (live + pending === 0) return 'No open alerts. No node is reporting.';
  if (pending === 0)
    return 'No problems. All nodes are reporting, and no checks or collectors are failing.';
  const those = formatPlural(pending, 'node has', 'nodes have');
  return `No problems so far. ${those} not reported yet.`;
}

/** Checks of one node with the same result, as after a wrong password, are one row. */
export function withoutRepeats(items: readonly Attention[]): Attention[] {
  const same = grouped(items, (item) =>
    JSON.stringify(
      item.check === null || item.nodes > 1
        ? item
        : [item.nodeId, item.state, item.handling, item.title],
    ),
  );
  return [...same.values()].flatMap(([first, ...others]) => {
    if (first === undefined || others.length === 0) return first ?? [];
    return { ...first, check: `${first.check} and ${formatPlural(others.length, 'other check')}` };
  });
}

/** A problem as one sentence. It links to its alert, unless it is on several nodes. */
export function lineOf(item: Attention): { title: string; detail: string; href: string } {
  const { kind, title, text, check, nodes, nodeName, path, alert } = item;
  const href = alert && nodes <= 1 ? `/alerts/${alert.id}` : path;
  if (check !== null) {
    const others = nodes > 1 ? ` and ${formatPlural(nodes - 1, 'other node')}` : '';
    return { title: `${nodeName}${others}: ${title}`, detail: check, href };
  }
  if (text === '' || text === title) return { title, detail: '', href };
  return { title: `${title}${kind.startsWith('node-') ? ' ' : ': '}${text}`, detail: '', href };
}
