'use client';
import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useMemo } from 'react';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useCollectors } from '@/app/(dashboard)/nodes/[nodeId]/_components/use-collectors';
import { useSeriesRows } from '@/app/(dashboard)/nodes/[nodeId]/_components/use-series-rows';
import { ChartCard } from './chart-card';
import { TimeControls } from './time-controls';
import type { TimeRange } from './time-range';
import { valueLineOf } from './value-line';
import { valueSpecOf } from './value-spec';

/** A threshold can change without a change of state. */
const REFRESH_MS = 15_000;
const NONE = [] as const;

interface ValueChartProps {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly check: string;
  /** Default: all items, with the thresholds of the worst. */
  readonly item?: string | undefined;
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
  readonly hasControls?: boolean;
}

/** Charts a check's value with its thresholds. Renders nothing if it has no series. */
export function ValueChart(props: ValueChartProps): ReactElement | null {
  const { nodeId, nodeName, check, item, time, onTime, hasControls } = props;
  const { checks } = useTRPC();
  const refetchInterval = usePausedAtMs() === null && REFRESH_MS;
  const { data: { parts } = {} } = useQuery(
    checks.explain.queryOptions(
      { nodeId, check, item },
      { gcTime: 0, retry: false, refetchInterval },
    ),
  );
  const { data: detail } = useQuery(checks.get.queryOptions({ nodeId, check }));
  const title = `${nodeName}: ${detail?.definitions[0]?.card.summary || check}`;
  const rows = useSeriesRows(nodeId);
  const collectors = useCollectors(nodeId, NONE);
  const spec = useMemo(() => {
    const line = parts && valueLineOf(parts, item);
    return line && valueSpecOf(title, line, rows);
  }, [parts, rows, title, item]);
  if (spec === undefined) return null;
  const collector = collectors.find((one) => one.collector === spec.collector);
  return (
    <div className="flex min-w-0 flex-col gap-3">
      {hasControls && <TimeControls time={time} onTime={onTime} />}
      <ChartCard {...{ nodeId, spec, collector, time, onTime }} />
    </div>
  );
}
