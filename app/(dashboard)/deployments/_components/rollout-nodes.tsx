import Link from 'next/link';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import {
  ROLLOUT_NODE_LABELS,
  ROLLOUT_NODE_STATES,
  type RolloutNodeRow,
  type RolloutNodeState,
} from '@/common/packs/rollout';

const KINDS: Readonly<Record<RolloutNodeState, StatusKind>> = {
  failed: 'critical',
  queued: 'stale',
  handed: 'pending',
  taken: 'ok',
  expired: 'stale',
};

const SHOWN_MAX = 50;

interface RolloutNodesProps {
  readonly nodes: readonly RolloutNodeRow[];
  /** Whether the rollout was rolled back. */
  readonly isUndone: boolean;
}

/** After a confirmed rollback, a row is a record and no longer the node's status. */
function lookOf(node: RolloutNodeRow, isUndone: boolean): { kind: StatusKind; word: string } {
  const { state, rollback, newFailures } = node;
  if (rollback === 'unconfirmed') return { kind: 'critical', word: 'Rollback not confirmed' };
  if (rollback === 'confirmed')
    return {
      kind: 'revoked',
      word: state === 'failed' ? 'Failed with this revision' : 'Rolled back',
    };
  if (isUndone) return { kind: 'stale', word: 'Offline, not sent' };
  const isFailing = state === 'taken' && newFailures.length > 0;
  if (isFailing) return { kind: 'warning', word: 'Applied, with a new failure' };
  return { kind: KINDS[state], word: ROLLOUT_NODE_LABELS[state] };
}

/** Unconfirmed rollbacks and new failures are shown even in a large fleet. */
function place({ state, rollback, newFailures }: RolloutNodeRow): number {
  if (rollback === 'unconfirmed') return -1;
  return state === 'taken' && newFailures.length > 0 ? 1 : ROLLOUT_NODE_STATES.indexOf(state);
}

/** Nodes that the rollout has reached, failing first. */
export function RolloutNodes({ nodes, isUndone }: RolloutNodesProps) {
  if (nodes.length === 0) return null;
  const sorted = [...nodes].sort((a, b) => place(a) - place(b) || a.wave - b.wave);
  const left = sorted.length - SHOWN_MAX;
  return (
    <>
      <Table caption="Rollout nodes" className="border-t border-line">
        <TableHead columns={['Node', 'Wave', 'State']} />
        <tbody>
          {sorted.slice(0, SHOWN_MAX).map((node) => (
            <tr key={node.nodeId}>
              <RowTh>
                <Link href={`/nodes/${node.nodeId}`} className="font-medium hover:underline">
                  {node.name}
                </Link>
              </RowTh>
              <Td className="tabular-nums">{node.wave}</Td>
              <Td className="[overflow-wrap:anywhere]">
                <Status {...lookOf(node, isUndone)} />
                {[node.rollbackReason, node.reason, ...node.newFailures]
                  .filter(Boolean)
                  .map((text) => (
                    <span key={text} className="block text-small text-ink-3">
                      {text}
                    </span>
                  ))}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
      {left > 0 && <p className="p-4 text-ink-3">And {left} more.</p>}
    </>
  );
}
