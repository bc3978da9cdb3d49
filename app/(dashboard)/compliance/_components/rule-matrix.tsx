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
import {
  type ComplianceMatrix,
  RULE_STATUSES,
  type RuleRow,
} from '@/common/compliance/compliance-view';
import { CELL, cellPaths, statusAt } from './matrix-cells';
import { RuleLink } from './rule-link';

type Row = ComplianceMatrix['rows'][number];

interface Pointed {
  readonly row: Row;
  readonly at: number;
}

interface RuleMatrixProps {
  /** The rules to show, in order. */
  readonly rules: readonly RuleRow[];
  readonly group: string;
}

const RULE_COLUMN =
  'sticky left-0 w-36 min-w-36 bg-surface px-4 font-normal sm:w-96 sm:min-w-96 print:static print:w-64 print:min-w-0';

/** Compliance matrix with one row per rule and one column per node. */
export function RuleMatrix({ rules, group }: RuleMatrixProps) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.compliance.matrix.queryOptions({ rulesOnly: true, group }),
  );
  useRuleUpdates(undefined, () => void refetch());
  const [pointed, setPointed] = useState<Pointed>();
  const point = useCallback((row: Row, at: number) => setPointed({ row, at }), []);
  if (error !== null)
    return <ErrorCard title="Failed to load the rule matrix">{error.message}</ErrorCard>;
  if (data === undefined) return <Skeleton className="h-96" />;
  const { nodes, total } = data;
  const byRule = new Map(data.rows.map((row) => [`${row.rules} ${row.rule}`, row]));
  const rows = rules.flatMap((row) => byRule.get(`${row.rules} ${row.rule}`) ?? []);
  const shown = total > nodes.length ? `the ${nodes.length} least compliant of ` : '';
  return (
    <Card
      flush
      title="Rules × nodes"
      note={pointed === undefined ? `${shown}${formatPlural(total, 'node')}` : undefined}
      actions={pointed !== undefined && <PointedCell pointed={pointed} nodes={nodes} />}
    >
      <div className="isolate max-h-[75vh] overflow-auto print:max-h-none">
        <table className="w-full border-separate border-spacing-0 text-left text-small print:table-fixed">
          <caption className="sr-only">Rule results by node</caption>
          <NodeHeaders nodes={nodes} />
          <tbody>
            {rows.map((row) => (
              <MatrixRow key={`${row.rules} ${row.rule}`} row={row} nodes={nodes} onPoint={point} />
            ))}
          </tbody>
        </table>
      </div>
      <Legend />
    </Card>
  );
}

function NodeHeaders({ nodes }: Pick<ComplianceMatrix, 'nodes'>) {
  return (
    <thead className="sticky top-0 z-10 bg-surface print:static">
      <tr className="*:border-b *:border-line *:py-2 *:align-bottom">
        <th scope="col" className={`${RULE_COLUMN} z-10 text-ink-3`}>
          Rule
        </th>
        <th scope="col" className="p-0 font-normal">
          <div className="flex items-end">
            {nodes.map(({ id, name }) => (
              <Link
                key={id}
                href={`/nodes/${id}/compliance`}
                prefetch={false}
                title={name}
                className="max-h-40 min-h-6 w-[24px] shrink-0 rotate-180 truncate leading-[24px] text-ink-2 [writing-mode:vertical-rl] hover:underline print:min-w-0 print:shrink"
              >
                {name}
              </Link>
            ))}
          </div>
        </th>
      </tr>
    </thead>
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

interface MatrixRowProps extends Pick<ComplianceMatrix, 'nodes'> {
  readonly row: Row;
  readonly onPoint: (row: Row, at: number) => void;
}

const MatrixRow = memo(function MatrixRow({ row, nodes, onPoint }: MatrixRowProps) {
  const failing = nodes.filter((_, at) => row.cells[at] === '0' || row.cells[at] === '1');
  return (
    <tr className="*:border-b *:border-line *:py-1 hover:bg-hover/60">
      <th scope="row" title={row.rules} className={`${RULE_COLUMN} text-ink-2`}>
        <RuleLink rules={row.rules} rule={row.rule} title={row.title} />
      </th>
      <td className="px-0">
        <svg
          role="img"
          aria-label={`Failing on ${failing.map(({ name }) => name).join(', ') || 'no node'}`}
          viewBox={`0 0 ${nodes.length * CELL.width} ${CELL.height}`}
          preserveAspectRatio="none"
          width={nodes.length * CELL.width}
          height={CELL.height}
          className="block print:max-w-full"
          onPointerMove={({ currentTarget, clientX }) => {
            const { left } = currentTarget.getBoundingClientRect();
            onPoint(row, Math.floor((clientX - left) / CELL.width));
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
            <svg aria-hidden="true" width={CELL.width} height={CELL.height}>
              <path d={path?.d} className={path?.className} />
            </svg>
            {status === 'drifted' ? 'Failing or error' : RULE_STATUS[status].word}
          </li>
        );
      })}
    </ul>
  );
}
