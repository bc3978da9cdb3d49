'use client';

import Link from 'next/link';
import { useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { memo, useRef, useState } from 'react';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { Sparkline } from '@/app/_components/ui/sparkline';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { VitalMeter, VitalText } from '@/app/_components/vital-meter';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { useIsVisible } from '@/app/_lib/use-is-visible';
import { formatCount, formatLoad } from '@/common/base/format';
import type { NodeRow } from '@/common/fleet/node';
import { byNodeName, nodeStatus } from '@/common/fleet/node';
import { byColumn } from '../nodes/_components/prepare-order';
import { SortTh } from '../nodes/_components/sort-th';
import { percentOrUnknown } from './fleet-view';
import { inHeldOrder } from './merge-rows';
import { overviewParams, TABLE_ROWS_MAX } from './overview-params';
import { useVitalsHistory } from './use-vitals-history';
import { CPU_SERIES } from './vitals-history';

const TREND_REFRESH_MS = 30_000;

interface FleetTableProps {
  readonly nodes: readonly NodeRow[];
  readonly total: number;
}

export function FleetTable({ nodes, total }: FleetTableProps) {
  const [sort, setSort] = useQueryState('sort', overviewParams.sort);
  const nowMs = useNow((ms) => ms);
  // Freezes the row order on hover.
  const [heldIds, setHeldIds] = useState<readonly string[]>();
  const sorted = nodes
    .toSorted(byNodeName)
    .sort(sort === 'name' ? () => 0 : byColumn({ sort, dir: null }, nowMs));
  const rows = heldIds ? inHeldOrder(sorted, heldIds) : sorted.slice(0, TABLE_ROWS_MAX);
  const head = (key: typeof sort, label: string, className = '') => (
    <SortTh
      sort={key}
      params={{ sort, dir: null }}
      onSort={() => void setSort(key)}
      className={className}
    >
      {label}
    </SortTh>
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
            <FleetRow key={node.id} node={node} />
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

const FleetRow = memo(function FleetRow({ node }: { node: NodeRow }) {
  const isLive = useNow((nowMs) => nodeStatus(node, nowMs) === 'live');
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
      <Td>
        <NodeHealth node={node} />
      </Td>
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

/** Loads and refreshes only while it is visible. A narrow screen hides the whole column. */
function CpuTrend({ nodeId }: { nodeId: string }): ReactElement {
  const frame = useRef<HTMLDivElement>(null);
  const history = useVitalsHistory(nodeId, [CPU_SERIES], TREND_REFRESH_MS, useIsVisible(frame));
  return (
    <div ref={frame}>
      <Sparkline
        values={history?.cpuOfRange ?? []}
        valueMax={100}
        label="CPU, last 15 minutes"
        className="max-h-5 overflow-visible"
      />
    </div>
  );
}
