import Link from 'next/link';
import { PART_LABELS } from '@/app/_components/snapshot-parts';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import type { ChangedNode, FleetChanges } from '@/common/admin/history-view';
import { formatPlural } from '@/common/base/format';
import { SNAPSHOT_PARTS } from '@/common/fleet/node-snapshot';

interface ChangedNodesProps {
  readonly changes: FleetChanges;
  readonly isUpToNow: boolean;
}

/** Changed nodes, most changes first. */
export function ChangedNodes({ changes, isUpToNow }: ChangedNodesProps) {
  const { nodes, total, fromMs, toMs } = changes;
  if (nodes.length === 0)
    return (
      <EmptyState title={fromMs < toMs ? 'No differences' : 'Not enough history yet'}>
        Status, groups, rules, packages, files, parameters and facts are recorded every minute,
        starting with a node’s first report.
      </EmptyState>
    );
  const note =
    total > nodes.length
      ? `the ${nodes.length} most changed of ${total}`
      : formatPlural(total, 'node');
  return (
    <Card flush title="Nodes" note={note}>
      <Table caption="Nodes" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <TableHead columns={['Node', 'Differences']} />
        <tbody>
          {nodes.map((node) => (
            <tr key={node.nodeId} className="align-top hover:bg-hover/60">
              <RowTh>
                <Link
                  href={`/history?view=compare&left=${node.nodeId}&leftAt=${fromMs}&right=${node.nodeId}${isUpToNow ? '' : `&rightAt=${toMs}`}`}
                  prefetch={false}
                  className="font-medium hover:underline"
                >
                  {node.name}
                </Link>
              </RowTh>
              <Td label="Differences" className="text-ink-2">
                {countsInWords(node)}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

function countsInWords({ counts }: ChangedNode): string {
  return SNAPSHOT_PARTS.flatMap((part) => {
    const count = counts[part];
    return count === undefined ? [] : [`${count} × ${PART_LABELS[part].toLowerCase()}`];
  }).join(', ');
}
