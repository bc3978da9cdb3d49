import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { type NodeConvergence, stepText } from '@/common/packs/node-convergence';
import type { PackNodeRow } from '@/common/packs/pack-revision';

interface NodeRevisionsProps {
  readonly nodes: readonly PackNodeRow[];
  /** The desired revision. */
  readonly present: number;
}

const STATES = {
  converged: { kind: 'ok', word: 'Converged' },
  waiting: { kind: 'pending', word: 'Waiting' },
  blocked: { kind: 'critical', word: 'Blocked' },
  unknown: { kind: 'unknown', word: 'Unknown' },
} as const;

/** Counts converged nodes and lists the others with a reason. */
export function NodeRevisions({ nodes, present }: NodeRevisionsProps) {
  const others = nodes.filter(
    ({ revision, convergence }) => revision !== present || convergence.state !== 'converged',
  );
  return (
    <Card flush title="Nodes" note={`${nodes.length - others.length} of ${nodes.length} converged`}>
      {others.length === 0 ? (
        <p className="p-4 text-ink-2">
          {nodes.length === 0 ? 'No nodes in this scope.' : 'All nodes run the deployed revision.'}
        </p>
      ) : (
        <Table caption="Nodes that have not converged" className="cards-on-phones">
          <TableHead columns={['Node', 'Status', 'Running', 'Reason']} />
          <tbody>
            {others.map((node) => (
              <tr key={node.nodeId}>
                <RowTh>
                  <Link
                    href={`/nodes/${node.nodeId}`}
                    className="font-medium hover:underline sm:whitespace-nowrap"
                  >
                    {node.name}
                  </Link>
                </RowTh>
                <Td label="Status">
                  <Status {...STATES[node.convergence.state]} />
                </Td>
                <Td label="Running" className="whitespace-nowrap">
                  {node.revision === 0 ? 'none' : `revision ${node.revision}`}
                  {node.status === 'partial' && ', partly applied'}
                </Td>
                <Td className="[overflow-wrap:anywhere]">
                  <Reason {...node.convergence} />
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}

function Reason({ reason, steps }: NodeConvergence) {
  if (steps.length < 2) return reason;
  return (
    <details>
      <summary className="cursor-pointer">{reason}</summary>
      <ul className="flex flex-col gap-1 py-1 text-ink-2">
        {steps.slice(1).map((step) => (
          <li key={`${step.rules} ${step.rule}`}>{stepText(step)}</li>
        ))}
      </ul>
    </details>
  );
}
