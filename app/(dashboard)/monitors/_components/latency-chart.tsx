'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { type ReactElement, useRef } from 'react';
import { ChartFigure } from '@/app/_components/chart/chart-figure';
import type { ChartDisplay } from '@/app/_components/chart/chart-series';
import { TimeControls } from '@/app/_components/chart/time-controls';
import { useRangeRequest } from '@/app/_components/chart/use-chart-data';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { useTRPC } from '@/app/_lib/trpc';
import { parseConfiguredDuration } from '@/common/base/duration';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { LATENCY_METRIC, MONITOR_SOURCE } from '@/common/monitoring/monitor-view';
import { usePolling } from './use-polling';

const NO_CHANGES: readonly TimelineEntry[] = [];
const SPEC: ChartDisplay = {
  title: 'Latency',
  unit: 'seconds',
  hidesCreateAlert: true,
  prepare: ({ series }) =>
    series.map(({ seriesId, mean, min, max }) => ({
      key: String(seriesId),
      label: 'Successful probes',
      colour: 1,
      mean,
      min,
      max,
    })),
};

export function LatencyChart({ name, interval }: { name: string; interval: string }): ReactElement {
  const frame = useRef<HTMLElement>(null);
  const [time, onTime] = useTimeRange();
  const intervalMs = parseConfiguredDuration(interval) ?? 60_000;
  const query = {
    nodeId: MONITOR_SOURCE,
    select: [{ metric: LATENCY_METRIC, labels: { monitor: name } }],
    ...useRangeRequest(time, intervalMs),
  };
  const { data, error, refetch } = useQuery(
    useTRPC().metrics.range.queryOptions(query, {
      ...usePolling(),
      placeholderData: keepPreviousData,
    }),
  );
  return (
    <div className="flex min-w-0 flex-col gap-2">
      <TimeControls time={time} onTime={onTime} />
      <ChartFigure
        {...{ frame, intervalMs, time, onTime }}
        spec={SPEC}
        changes={NO_CHANGES}
        range={data}
        error={error === null ? undefined : new Error(error.message)}
        retry={() => void refetch()}
      />
    </div>
  );
}
