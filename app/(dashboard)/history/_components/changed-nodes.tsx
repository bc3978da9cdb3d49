import Link from 'next/link';
import { PART_LABELS } from '@/app/_components/snapshot-parts';
import { Card } from '@/app/_components/ui/card';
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
  const note =
    total > nodes.length
      ? `the ${nodes.length} most changed of ${total}`
      : formatPlural(total, 'node');
  return (
    <Card flush title="Nodes" note={note}>
      <Table caption="Nodes" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <TableHead columns={['Node', 'Differences', 'Examples']} />
        <tbody>
          {nodes.map((node) => (
            <tr key={node.nodeId} className="align-top hover:bg-hover/60">
              <RowTh>
                <Link
                  href={`/nodes/compare?left=${node.nodeId}&leftAt=${fromMs}&right=${node.nodeId}${isUpToNow ? '' : `&rightAt=${toMs}`}`}
                  prefetch={false}
                  className="font-medium hover:underline"
                >
                  {node.name}
                </Link>
              </RowTh>
              <Td label="Differences" className="text-ink-2">
                {countsInWords(node)}
              </Td>
              <Td label="Examples">
                <ul>
                  {node.examples.map(({ part, key, from, to }) => (
                    <li key={`${part} ${key}`} className="text-small [overflow-wrap:anywhere]">
                      <span className="font-mono">{key}</span>{' '}
                      <span className="text-ink-3">{from ?? 'added'} →</span> {to ?? 'removed'}
                    </li>
                  ))}
                </ul>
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
