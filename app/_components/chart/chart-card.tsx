'use client';
import { useMemo, useRef } from 'react';
import type { CollectorView } from '@/common/fleet/node';
import { ChartFigure } from './chart-figure';
import type { ChartSpec } from './chart-series';
import type { TimeRange } from './time-range';
import { useChanges } from './use-changes';
import { useChartData } from './use-chart-data';
import { useWasVisible } from './use-was-visible';

const INTERVAL_MS_DEFAULT = 10_000;

interface ChartCardProps {
  readonly nodeId: string;
  readonly spec: ChartSpec;
  /** The source collector; undefined until the agent reports it. */
  readonly collector: CollectorView | undefined;
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
}

/** A node chart, updated by live samples. */
export function ChartCard({ nodeId, spec, collector, time, onTime }: ChartCardProps) {
  const frame = useRef<HTMLElement>(null);
  const seen = useWasVisible(frame);
  const intervalMs = collector?.intervalMs ?? INTERVAL_MS_DEFAULT;
  const data = useChartData({ nodeId, spec, time, intervalMs, seen });
  const nodeIds = useMemo(() => [nodeId], [nodeId]);
  const changes = useChanges(nodeIds, time, seen);
  return (
    <ChartFigure
      frame={frame}
      nodeId={nodeId}
      spec={spec}
      intervalMs={intervalMs}
      collector={collector}
      changes={changes}
      time={time}
      onTime={onTime}
      {...data}
    />
  );
}
