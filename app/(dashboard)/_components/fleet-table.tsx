'use client';

import { ArrowDown } from 'lucide-react';
import Link from 'next/link';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { memo, useState } from 'react';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { NodeStatus } from '@/app/_components/ui/node-status';
import { Sparkline } from '@/app/_components/ui/sparkline';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { VitalMeter, VitalText } from '@/app/_components/vital-meter';
import { cx } from '@/app/_lib/cx';
import { formatCount, formatLoad } from '@/common/base/format';
import type { NodeRow } from '@/common/fleet/node';
import { nodeStatus } from '@/common/fleet/node';
import { healthRank, percentOrUnknown } from './fleet-view';
import { useVitalsHistory } from './use-vitals-history';
import { CPU_SERIES } from './vitals-history';

const ROWS_MAX = 20;
const TREND_REFRESH_MS = 30_000;
const SORTS = ['name', 'health', 'cpu', 'memory', 'disk', 'load'] as const;
type Sort = (typeof SORTS)[number];

/** Ascending, so that the worst come first. */
const KEYS: Readonly<Record<Sort, (node: NodeRow, nowMs: number) => number>> = {
  name: () => 0,
  health: healthRank,
  cpu: ({ vitals }) => -(vitals.cpuPercent ?? -1),
  memory: ({ vitals }) => -(vitals.memoryPercent ?? -1),
  disk: ({ vitals }) => -(vitals.diskPercent ?? -1),
  load: ({ vitals }) => -(vitals.load1 ?? -1),
};

interface FleetTableProps {
  readonly nodes: readonly NodeRow[];
  readonly total: number;
  readonly nowMs: number;
}

export function FleetTable({ nodes, total, nowMs }: FleetTableProps) {
  const [sort, setSort] = useQueryState('sort', parseAsStringLiteral(SORTS).withDefault('health'));
  // Freezes the row order on hover.
  const [heldIds, setHeldIds] = useState<readonly string[]>();
  const rows =
    heldIds?.flatMap((id) => nodes.find((node) => node.id === id) ?? []) ??
    nodes
      .toSorted(
        (a, b) =>
          KEYS[sort](a, nowMs) - KEYS[sort](b, nowMs) ||
          a.name.localeCompare(b.name, 'en', { numeric: true }),
      )
      .slice(0, ROWS_MAX);
  const head = (key: Sort, label: string, className = '') => (
    <th
      scope="col"
      aria-sort={sort !== key ? 'none' : key === 'name' ? 'ascending' : 'descending'}
      className={cx(
        'h-9 border-b border-line px-3 text-small font-normal text-ink-3 first:pl-4',
        className,
      )}
    >
      <button
        type="button"
        onClick={() => void setSort(key)}
        className={cx(
          'touch-target inline-flex items-center gap-1 rounded-sm hover:text-ink',
          sort === key && 'text-ink',
        )}
      >
        {label}
        {sort === key && <ArrowDown aria-hidden className="size-3" />}
      </button>
    </th>
  );
  return (
    <>
      <Table
        caption="Fleet"
        rowCount={total + 1}
        className="max-sm:[&_tr>*:not(:first-child)]:px-1 max-sm:[&_tr>:first-child]:pr-1"
      >
        <thead>
          <tr>
            {head('name', 'Node')}
            {head('health', 'Health')}
            <Th className="max-lg:hidden">Recent CPU</Th>
            {head('cpu', 'CPU')}
            {head('memory', 'Memory')}
            {head('disk', 'Disk')}
            {head('load', 'Load', 'max-sm:hidden')}
          </tr>
        </thead>
        <tbody
          onPointerEnter={() => setHeldIds(rows.map(({ id }) => id))}
          onPointerLeave={() => setHeldIds(undefined)}
        >
          {rows.map((node) => (
            <FleetRow key={node.id} node={node} isLive={nodeStatus(node, nowMs) === 'live'} />
          ))}
        </tbody>
      </Table>
      <p className="px-4 py-2.5 text-small text-ink-3">
        {rows.length < total && `Showing ${rows.length} of ${formatCount(total)}. `}
        <Link href="/nodes" prefetch={false} className="text-ink underline">
          All nodes
        </Link>
      </p>
    </>
  );
}

const FleetRow = memo(function FleetRow({ node, isLive }: { node: NodeRow; isLive: boolean }) {
  const { id, name, vitals } = node;
  const usage = { cpu: vitals.cpuPercent, memory: vitals.memoryPercent, disk: vitals.diskPercent };
  return (
    <tr
      className={cx(
        '*:h-8 *:py-0 hover:bg-hover/60',
        !isLive && 'text-ink-3 [&_.fill-meter]:fill-ink-3',
      )}
    >
      <RowTh className="max-w-26 truncate sm:max-w-48">
        <Link
          href={`/nodes/${id}`}
          prefetch={false}
          title={name}
          className="font-medium text-ink hover:underline"
        >
          {name}
        </Link>
      </RowTh>
      <Td>{isLive ? <NodeHealth node={node} /> : <NodeStatus short signs={node} />}</Td>
      <Td className="w-32 max-lg:hidden">
        <CpuTrend nodeId={id} />
      </Td>
      {(['cpu', 'memory', 'disk'] as const).map((vital) => (
        <Td key={vital} title={vital === 'disk' ? (vitals.diskMount ?? undefined) : undefined}>
          <span className="flex items-center gap-2 sm:min-w-22">
            <span className="w-9 shrink-0 text-right text-small whitespace-nowrap">
              <VitalText nodeId={id} vital={vital}>
                {percentOrUnknown(usage[vital])}
              </VitalText>
            </span>
            <VitalMeter
              nodeId={id}
              vital={vital}
              percent={usage[vital]}
              className="max-w-20 max-sm:hidden"
            />
          </span>
        </Td>
      ))}
      <Td className="max-sm:hidden">{formatLoad(vitals.load1)}</Td>
    </tr>
  );
});

function CpuTrend({ nodeId }: { nodeId: string }): ReactElement {
  const history = useVitalsHistory(nodeId, [CPU_SERIES], TREND_REFRESH_MS);
  return (
    <Sparkline
      values={history?.cpu ?? []}
      valueMax={100}
      label="CPU, last few minutes"
      className="max-h-5 overflow-visible"
    />
  );
}
