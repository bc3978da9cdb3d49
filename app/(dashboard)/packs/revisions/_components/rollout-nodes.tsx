import Link from 'next/link';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import {
  ROLLOUT_NODE_STATES,
  type RolloutNodeRow,
  type RolloutNodeState,
} from '@/common/packs/rollout';

const LOOKS: Readonly<
  Record<RolloutNodeState, { readonly kind: StatusKind; readonly word: string }>
> = {
  failed: { kind: 'critical', word: 'Degraded' },
  queued: { kind: 'stale', word: 'Offline, queued' },
  handed: { kind: 'pending', word: 'Sent' },
  taken: { kind: 'ok', word: 'Applied' },
  expired: { kind: 'stale', word: 'Offline too long' },
};

const SHOWN_MAX = 50;

interface RolloutNodesProps {
  readonly nodes: readonly RolloutNodeRow[];
  /** Whether the rollout was rolled back. */
  readonly isUndone: boolean;
}

/** After a rollback, a row is a record and no longer the node's status. */
const ROLLED_BACK_LOOKS: typeof LOOKS = {
  ...LOOKS,
  failed: { kind: 'revoked', word: 'Failed with this revision' },
  taken: { kind: 'revoked', word: 'Rolled back' },
};

/** Nodes that the rollout has reached, failing first. */
export function RolloutNodes({ nodes, isUndone }: RolloutNodesProps) {
  if (nodes.length === 0) return null;
  const place = ({ state }: RolloutNodeRow) => ROLLOUT_NODE_STATES.indexOf(state);
  const sorted = [...nodes].sort((a, b) => place(a) - place(b) || a.wave - b.wave);
  const left = sorted.length - SHOWN_MAX;
  return (
    <>
      <Table caption="Rollout nodes" className="border-t border-line">
        <TableHead columns={['Node', 'Wave', 'State']} />
        <tbody>
          {sorted.slice(0, SHOWN_MAX).map(({ nodeId, name, wave, state, reason }) => (
            <tr key={nodeId}>
              <RowTh>
                <Link href={`/nodes/${nodeId}`} className="font-medium hover:underline">
                  {name}
                </Link>
              </RowTh>
              <Td className="tabular-nums">{wave}</Td>
              <Td className="[overflow-wrap:anywhere]">
                <Status {...(isUndone ? ROLLED_BACK_LOOKS : LOOKS)[state]} />
                {reason !== '' && <span className="block text-small text-ink-3">{reason}</span>}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
      {left > 0 && <p className="p-4 text-ink-3">Applied on {left} more.</p>}
    </>
  );
}
