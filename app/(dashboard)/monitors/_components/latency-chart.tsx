'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { type ReactElement, useMemo, useRef } from 'react';
import { ChartFigure } from '@/app/_components/chart/chart-figure';
import type { ChartDisplay, Values } from '@/app/_components/chart/chart-series';
import { TimeControls } from '@/app/_components/chart/time-controls';
import { PRESETS } from '@/app/_components/chart/time-range';
import { useRangeRequest } from '@/app/_components/chart/use-chart-data';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { parseConfiguredDuration } from '@/common/base/duration';
import type { TimelineEntry } from '@/common/fleet/timeline';
import {
  LATENCY_METRIC,
  MONITOR_SOURCE,
  type MonitorDetail,
} from '@/common/monitoring/monitor-view';
import { usePolling } from './use-polling';

const NO_CHANGES: readonly TimelineEntry[] = [];
const inMs = (seconds: Values): Values => seconds.map((value) => value && value * 1_000);
const SPEC: ChartDisplay = {
  title: 'Latency',
  unit: 'ms',
  hidesCreateAlert: true,
  prepare: ({ series }) =>
    series.map(({ seriesId, mean, min, max }) => ({
      key: String(seriesId),
      label: 'Successful probes',
      colour: 1,
      mean: inMs(mean),
      min: inMs(min),
      max: inMs(max),
    })),
};

export function LatencyChart({
  monitor: { name, outages },
  interval,
}: {
  monitor: MonitorDetail;
  interval: string;
}): ReactElement {
  const downSinceMs = outages.find(({ endMs }) => endMs === null)?.startMs;
  const spec = useMemo(() => ({ ...SPEC, outages }), [outages]);
  const frame = useRef<HTMLElement>(null);
  const intervalMs = parseConfiguredDuration(interval) ?? 60_000;
  // The default range reaches back to before an ongoing outage.
  const defaultRange = useNow((nowMs) => {
    const neededMs = 50 * intervalMs + nowMs - (downSinceMs ?? nowMs);
    return PRESETS.find((preset) => (parseConfiguredDuration(preset) ?? 0) >= neededMs) ?? '365d';
  });
  const [time, onTime] = useTimeRange(defaultRange);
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
        frame={frame}
        intervalMs={intervalMs}
        time={time}
        onTime={onTime}
        spec={spec}
        changes={NO_CHANGES}
        range={data}
        error={error === null ? undefined : new Error(error.message)}
        retry={() => void refetch()}
      />
    </div>
  );
}
