'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { memo, useCallback, useState } from 'react';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RULE_STATUS } from '@/app/_components/ui/rule-status';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { formatPlural } from '@/common/base/format';
import { type ComplianceMatrix, RULE_STATUSES } from '@/common/compliance/compliance-view';
import { CELL, cellPaths, statusAt } from './matrix-cells';
import { RuleLink } from './rule-link';

type Row = ComplianceMatrix['rows'][number];

interface Pointed {
  readonly row: Row;
  readonly at: number;
}

/** Above this node count, cells shrink to fit. */
const WIDE_NODES_MAX = 48;
const WIDE_CELL_PX = 16;

/** Compliance matrix with one row per rule and one column per node. */
export function RuleMatrix() {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(trpc.compliance.matrix.queryOptions());
  useRuleUpdates(undefined, () => void refetch());
  const [pointed, setPointed] = useState<Pointed>();
  const point = useCallback((row: Row, at: number) => setPointed({ row, at }), []);
  if (error !== null)
    return <ErrorCard title="Failed to load the rule matrix">{error.message}</ErrorCard>;
  if (data === undefined) return <Skeleton className="h-96" />;
  const { nodes, rows, total } = data;
  const shown = total > nodes.length ? `the ${nodes.length} least compliant of ` : '';
  return (
    <Card
      flush
      title="Rules × nodes"
      note={pointed === undefined ? `${shown}${formatPlural(total, 'node')}` : undefined}
      actions={pointed !== undefined && <PointedCell pointed={pointed} nodes={nodes} />}
    >
      <div className="overflow-x-auto py-2">
        <table className="w-full border-collapse text-left text-small">
          <caption className="sr-only">Rule results by node</caption>
          <tbody>
            {rows.map((row) => (
              <MatrixRow
                key={`${row.rules} ${row.rule}`}
                row={row}
                nodes={nodes.length}
                onPoint={point}
              />
            ))}
          </tbody>
        </table>
      </div>
      <Legend />
    </Card>
  );
}

interface PointedCellProps {
  readonly pointed: Pointed;
  readonly nodes: ComplianceMatrix['nodes'];
}

/** Details of the hovered cell, in reserved space to avoid layout shift. */
function PointedCell({ pointed: { row, at }, nodes }: PointedCellProps) {
  const node = nodes[at];
  const status = statusAt(row.cells, at);
  if (node === undefined) return null;
  return (
    <span className="truncate text-small text-ink-2">
      <Link href={`/nodes/${node.id}/compliance`} prefetch={false} className="hover:underline">
        {node.name}
      </Link>{' '}
      {status === undefined ? 'not assigned' : RULE_STATUS[status].word.toLowerCase()}
    </span>
  );
}

interface MatrixRowProps {
  readonly row: Row;
  readonly nodes: number;
  readonly onPoint: (row: Row, at: number) => void;
}

const MatrixRow = memo(function MatrixRow({ row, nodes, onPoint }: MatrixRowProps) {
  const wrong = [...row.cells].filter((cell) => cell === '0' || cell === '1').length;
  return (
    <tr className="hover:bg-hover/60">
      <th
        scope="row"
        title={`${row.rules}: ${row.title ?? row.rule}`}
        className="sticky left-0 w-56 max-w-56 truncate bg-surface px-4 py-px font-normal text-ink-2 max-sm:w-36 max-sm:max-w-36 print:static print:w-80 print:max-w-80 print:whitespace-normal"
      >
        <RuleLink rules={row.rules} rule={row.rule} title={row.title} />
      </th>
      <td className="py-px pr-4">
        <svg
          role="img"
          aria-label={`non-compliant on ${wrong} of ${formatPlural(nodes, 'node')}`}
          viewBox={`0 0 ${nodes * CELL.width} ${CELL.height}`}
          preserveAspectRatio="none"
          width={nodes <= WIDE_NODES_MAX ? nodes * WIDE_CELL_PX : '100%'}
          height={CELL.height}
          className="block"
          onPointerMove={({ currentTarget, clientX }) => {
            const { left, width } = currentTarget.getBoundingClientRect();
            onPoint(row, Math.floor(((clientX - left) / width) * nodes));
          }}
        >
          {cellPaths(row.cells).map(({ status, className, d }) => (
            <path key={status} d={d} className={className} />
          ))}
        </svg>
      </td>
    </tr>
  );
});

const SHOWN = ['drifted', 'unknown', 'fixed', 'no-report', 'waived', 'compliant'] as const;

function Legend() {
  return (
    <ul className="flex flex-wrap gap-x-4 gap-y-1 border-t border-line px-4 py-2 text-small text-ink-2">
      {SHOWN.map((status) => {
        const [path] = cellPaths(String(RULE_STATUSES.indexOf(status)));
        return (
          <li key={status} className="inline-flex items-center gap-1.5">
            <svg aria-hidden="true" width={CELL.width * 2} height={CELL.height}>
              <path d={path?.d} transform="scale(2 1)" className={path?.className} />
            </svg>
            {status === 'drifted' ? 'Failing or error' : RULE_STATUS[status].word}
          </li>
        );
      })}
    </ul>
  );
}
