'use client';
import { useMemo, useRef } from 'react';
import { ChartFigure } from '@/app/_components/chart/chart-figure';
import type { ChartDisplay } from '@/app/_components/chart/chart-series';
import type { TimeRange } from '@/app/_components/chart/time-range';
import { useChanges } from '@/app/_components/chart/use-changes';
import { Button } from '@/app/_components/ui/button';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { DAY_MS } from '@/common/base/duration';
import type { Explored, NodeChoice } from '@/common/metrics/explore';
import { exploreDisplays, warningsOf } from './explore-display';
import type { Comparison } from './explore-params';
import { type ExploredResponse, useExplored } from './use-explored';

interface ExploreChartsProps {
  readonly targets: readonly string[];
  readonly choice: NodeChoice;
  readonly compare: Comparison;
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
  readonly answer: ExploredResponse;
}

/** One chart per unit. */
export function ExploreCharts({ targets, choice, compare, answer, ...rest }: ExploreChartsProps) {
  const { time } = rest;
  const { explored, error, retry } = answer;
  const earlier = earlierOf(compare, time);
  const past = useExplored({
    ...choice,
    targets,
    time,
    shiftMs: earlier.shiftMs,
    isWanted: compare !== 'nothing',
  });
  const { shiftMs, words } = earlier;
  const range = compare === 'nothing' ? undefined : past.explored;
  const looks = useMemo(() => {
    const before = range === undefined ? undefined : { range, shiftMs, words };
    const displays = explored === undefined ? [] : exploreDisplays(explored, targets, before);
    // The warnings of the current period are shown with their queries.
    const warnings = warningsOf(range).map((warning) => `Earlier period: ${warning}`);
    return displays.map((display) => ({ ...display, warnings }));
  }, [explored, targets, range, shiftMs, words]);

  if (error !== undefined) {
    return (
      <ErrorCard
        title="Failed to load the series"
        action={<Button onClick={retry}>Try again</Button>}
      >
        {error.message}
      </ErrorCard>
    );
  }
  if (explored === undefined) return <Skeleton className="h-72" />;
  return looks.map((look) => (
    <Chart key={look.unit} look={look} explored={explored} retry={retry} {...rest} />
  ));
}

interface ChartProps extends Pick<ExploreChartsProps, 'time' | 'onTime'> {
  readonly look: ChartDisplay;
  readonly explored: Explored;
  readonly retry: () => void;
}

function Chart({ look, explored, retry, time, onTime }: ChartProps) {
  const frame = useRef<HTMLElement>(null);
  const changes = useChanges(explored.nodeIds, time);
  const { intervalMs } = explored;
  return (
    <ChartFigure
      frame={frame}
      spec={look}
      range={explored}
      intervalMs={intervalMs}
      changes={changes}
      time={time}
      onTime={onTime}
      retry={retry}
      error={undefined}
    />
  );
}

function earlierOf(compare: Comparison, time: TimeRange) {
  if (compare === 'day') return { shiftMs: DAY_MS, words: 'previous day' };
  if (compare === 'week') return { shiftMs: 7 * DAY_MS, words: 'previous week' };
  const durationMs = time.kind === 'last' ? time.durationMs : time.toMs - time.fromMs;
  return { shiftMs: durationMs, words: 'before' };
}
