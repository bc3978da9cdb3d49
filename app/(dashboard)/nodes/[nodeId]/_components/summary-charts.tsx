'use client';
import { useQueryClient } from '@tanstack/react-query';
import { useEffect, useMemo, useRef } from 'react';
import { ChangesButton } from '@/app/_components/chart/changes-button';
import { ChartCard } from '@/app/_components/chart/chart-card';
import { TimeControls } from '@/app/_components/chart/time-controls';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { EditThresholds } from '@/app/_components/thresholds/edit-thresholds';
import { Card } from '@/app/_components/ui/card';
import { Meter } from '@/app/_components/ui/meter';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useConnection } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { formatBytes, formatPercent } from '@/common/base/format';
import type { CollectorView, NodeDetail } from '@/common/fleet/node';
import type { SeriesRow } from '@/common/metrics/range';
import { CPU, loadChart, PRESSURE } from './cpu-charts';
import { DISK_TRAFFIC, DISK_USE, NETWORK_TRAFFIC, TEMPERATURES } from './device-charts';
import { MEMORY, SWAP } from './memory-charts';
import { mountsOf } from './prepare-mounts';
import { useCollectors } from './use-collectors';
import { useSeriesRows } from './use-series-rows';

interface SummaryChartsProps {
  readonly node: NodeDetail;
  readonly first: readonly CollectorView[];
}

/** Host summary charts with a shared time range and crosshair. */
export function SummaryCharts({ node, first }: SummaryChartsProps) {
  const [time, onTime] = useTimeRange();
  const collectors = useCollectors(node.id, first);
  const rows = useSeriesRows(node.id);
  useCopyCall({
    title: 'Latest sample of each series',
    path: 'metrics.rows',
    type: 'query',
    input: { nodeId: node.id },
  });
  const nodeIds = useMemo(() => [node.id], [node.id]);
  const { cpuCount } = node.vitals;
  const specs = useMemo(
    () => [
      CPU,
      MEMORY,
      loadChart(cpuCount),
      PRESSURE,
      NETWORK_TRAFFIC,
      DISK_TRAFFIC,
      DISK_USE,
      SWAP,
      TEMPERATURES,
    ],
    [cpuCount],
  );
  useFreshAfterLoss();
  return (
    <>
      <div className="-my-2 py-2 md:sticky md:top-14 md:z-10 md:-mx-6 md:bg-canvas/90 md:px-6 md:backdrop-blur-sm">
        <div className="flex flex-wrap items-center gap-y-1 sm:gap-x-3 max-sm:[&>fieldset]:contents">
          <TimeControls time={time} onTime={onTime} />
          <ChangesButton nodeIds={nodeIds} time={time} />
        </div>
      </div>
      <div className="grid items-stretch gap-4 xl:grid-cols-2">
        {specs
          .filter(({ isThere }) => isThere?.(rows) !== false)
          .map((spec) => (
            <ChartCard
              key={spec.id}
              nodeId={node.id}
              spec={spec}
              collector={collectors.find(({ collector }) => collector === spec.collector)}
              time={time}
              onTime={onTime}
            />
          ))}
        <DiskBars nodeId={node.id} rows={rows} />
      </div>
    </>
  );
}

/** Refetches data missed while the socket was down. */
function useFreshAfterLoss(): void {
  const { state } = useConnection();
  const cache = useQueryClient();
  const trpc = useTRPC();
  const wasLost = useRef(false);
  useEffect(() => {
    if (state === 'lost') wasLost.current = true;
    if (state !== 'open' || !wasLost.current) return;
    wasLost.current = false;
    void cache.invalidateQueries(trpc.metrics.range.pathFilter());
  }, [state, cache, trpc]);
}

/** Usage per file system, fullest first. */
function DiskBars({ nodeId, rows }: { nodeId: string; rows: readonly SeriesRow[] }) {
  const mounts = mountsOf(rows);
  if (mounts.length === 0) return null;
  return (
    <Card title="File systems" note="fullest first">
      <ul className="flex flex-col gap-2.5">
        {mounts.map(({ mount, percent, usedBytes, freeBytes, totalBytes }) => (
          <li
            key={mount}
            className="grid grid-cols-[minmax(0,1fr)_auto_auto] items-center gap-x-3 gap-y-1"
          >
            <span className="truncate font-mono text-small leading-5" title={mount}>
              {mount}
            </span>
            <span
              className="whitespace-nowrap"
              title={totalBytes === null ? undefined : `${formatBytes(totalBytes)} total`}
            >
              {formatPercent(percent)}{' '}
              {usedBytes !== null && freeBytes !== null && (
                <span className="text-small text-ink-3">
                  {formatBytes(usedBytes)} used, {formatBytes(freeBytes)} free
                </span>
              )}
            </span>
            <EditThresholds
              check="linux.disks"
              nodeId={nodeId}
              mount={mount}
              iconLabel={`Thresholds of ${mount}`}
            />
            <Meter percent={percent} className="col-span-3" />
          </li>
        ))}
      </ul>
    </Card>
  );
}
