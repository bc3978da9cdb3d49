import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import type { PackNodeRow } from '@/common/packs/pack-revision';

interface NodeRevisionsProps {
  readonly nodes: readonly PackNodeRow[];
  /** The desired revision. */
  readonly present: number;
}

/** Counts up-to-date nodes and lists the others with a reason. */
export function NodeRevisions({ nodes, present }: NodeRevisionsProps) {
  const others = nodes.filter(
    ({ revision, status }) => revision !== present || status !== 'applied',
  );
  return (
    <Card
      flush
      title="Nodes"
      note={`${nodes.length - others.length} of ${nodes.length} up to date`}
    >
      {others.length === 0 ? (
        <p className="p-4 text-ink-2">
          {nodes.length === 0 ? 'No nodes in this scope.' : 'All nodes run the deployed revision.'}
        </p>
      ) : (
        <Table caption="Nodes that are not up to date" className="cards-on-phones">
          <TableHead columns={['Node', 'Running', 'Reason']} />
          <tbody>
            {others.map((node) => (
              <tr key={node.nodeId}>
                <RowTh>
                  <Link href={`/nodes/${node.nodeId}`} className="font-medium hover:underline">
                    {node.name}
                  </Link>
                </RowTh>
                <Td label="Running">
                  {node.revision === 0 ? 'none' : `revision ${node.revision}`}
                  {node.status === 'partial' && ', partly'}
                </Td>
                <Td className="[overflow-wrap:anywhere]">{reasonOf(node)}</Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}

function reasonOf({ problem, atMs }: PackNodeRow): string {
  if (problem !== '') return problem;
  return atMs === null
    ? 'The agent has not reported support for deployments. It is offline or older than this server.'
    : 'The latest revision has not been received yet.';
}
