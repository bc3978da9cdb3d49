'use client';
import dynamic from 'next/dynamic';
import { memo, useMemo, useState, useSyncExternalStore } from 'react';
import type { CollectorView } from '@/common/fleet/node';
import type { Range } from '@/common/metrics/range';
import { Button } from '../ui/button';
import { ErrorCard } from '../ui/error-card';
import { Skeleton } from '../ui/skeleton';
import { ChartLegend } from './chart-legend';
import type { ChartPlot, ChartPlotProps } from './chart-plot';
import type { ChartDisplay } from './chart-series';
import { bucketsIn, type LegendRow } from './prepare-legend';
import { preparePlot } from './prepare-plot';
import type { ChangeMark } from './prepare-ribbon';
import { type TimeRange, type TimeSpan, zoomOut, zoomTo } from './time-range';

const ChartTable = dynamic(() => import('./chart-table').then((module) => module.ChartTable));

let Loaded: typeof ChartPlot | undefined;

// Load in parallel with the samples.
const loading = typeof window === 'undefined' ? undefined : load();

/**
 * Loads `ChartPlot` outside the initial bundle. Avoids `next/dynamic`, which suspends even when the
 * script is loaded, so that React keeps the placeholder for 300 ms.
 */
function LazyPlot(props: ChartPlotProps) {
  const Plot = useSyncExternalStore(
    subscribe,
    () => Loaded,
    () => undefined,
  );
  return Plot === undefined ? <Skeleton className="h-60" /> : <Plot {...props} />;
}

async function load(): Promise<void> {
  try {
    Loaded = (await import('./chart-plot')).ChartPlot;
  } catch {
    Loaded = NotLoaded;
  }
}

function subscribe(listener: () => void): () => void {
  void loading?.then(listener);
  return () => undefined;
}

function NotLoaded() {
  return (
    <p className="flex h-60 items-center text-ink-2">
      Failed to load the chart script. Reload the page or switch to the table view.
    </p>
  );
}

interface ChartBodyProps extends Omit<LinesProps, 'range'> {
  readonly range: Range | undefined;
  readonly collector?: CollectorView | undefined;
  readonly asTable: boolean;
  readonly cursor: number | undefined;
  readonly error: Error | undefined;
  readonly retry: () => void;
}

/** The plot, the table, or the reason that neither is available. */
export function ChartBody({ range, asTable, cursor, ...rest }: ChartBodyProps) {
  const { spec, rows, span, collector } = rest;
  const [onlyKey, setOnlyKey] = useState<string>();
  const only = rows.find(({ series }) => series.key === onlyKey);
  const drawn = useMemo(() => (only === undefined ? rows : [only]), [only, rows]);
  if (range === undefined) return <ChartPlaceholder {...rest} />;
  const hasOutage = spec.outages?.some(
    ({ startMs, endMs }) => startMs < span.toMs && (endMs ?? Infinity) > span.fromMs,
  );
  if (!hasOutage && rows.every(({ statistics }) => statistics.last === null)) {
    return <NoSamples collector={collector} />;
  }
  const { title, unit } = spec;
  return (
    <div className="px-4 pb-3">
      {asTable ? (
        <ChartTable
          title={title}
          range={range}
          rows={rows}
          unit={unit}
          buckets={bucketsIn(range, span)}
        />
      ) : (
        <Lines {...rest} range={range} rows={drawn} />
      )}
      <ChartLegend
        title={title}
        rows={rows}
        unit={unit}
        cursor={cursor}
        onlyKey={only?.series.key}
        onOnly={setOnlyKey}
      />
      {hasOutage && !asTable && (
        <p className="flex h-6 items-center gap-2 text-small text-ink-2">
          <span aria-hidden className="h-3 w-5 bg-critical/25" />
          Outage
        </p>
      )}
    </div>
  );
}

interface LinesProps {
  readonly spec: ChartDisplay;
  readonly range: Range;
  readonly rows: readonly LegendRow[];
  readonly span: TimeSpan;
  readonly intervalMs: number;
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
  readonly onCursor: (atMs: number | undefined) => void;
  readonly marks: readonly ChangeMark[];
}

/** Memoised so that pointer movement only re-renders the legend. */
const Lines = memo(function Lines(props: LinesProps) {
  const { spec, range, rows, span, intervalMs, time, marks, ...on } = props;
  const { onTime, onCursor } = on;
  const stacked = spec.stacked === true;
  const plot = useMemo(() => {
    const series = rows.map((row) => row.series);
    return preparePlot(range, series, { stacked, intervalMs });
  }, [range, rows, stacked, intervalMs]);
  const events = {
    onCursor,
    onZoom: (fromMs: number, toMs: number) => onTime(zoomTo(fromMs, toMs)),
    onZoomOut: () => onTime(zoomOut(time, span.toMs)),
  };
  return (
    <LazyPlot
      plot={plot}
      span={span}
      stacked={stacked}
      marks={marks}
      outages={spec.outages}
      events={events}
      unit={spec.unit}
      valueMax={spec.valueMax}
      partialFromMs={partialFrom(range, span, time)}
    />
  );
});

/** Start of the incomplete bucket, if it is wide enough to be visible. */
function partialFrom(range: Range, { fromMs, toMs }: TimeSpan, time: TimeRange) {
  if (time.kind === 'fixed' || range.stepMs < (toMs - fromMs) / 400) return undefined;
  return range.firstMs + Math.floor((toMs - range.firstMs) / range.stepMs) * range.stepMs;
}

function ChartPlaceholder({
  spec,
  error,
  retry,
}: Pick<ChartBodyProps, 'spec' | 'error' | 'retry'>) {
  return (
    <div className="px-4 pb-4">
      {error === undefined ? (
        <Skeleton className="h-60" />
      ) : (
        <ErrorCard
          title={`Failed to load ${spec.title}`}
          action={<Button onClick={retry}>Try again</Button>}
        >
          {error.message}
        </ErrorCard>
      )}
    </div>
  );
}

function NoSamples({ collector }: { collector: CollectorView | undefined }) {
  const reason = collector?.state === 'ok' ? '' : collector?.reason;
  return (
    <div className="flex min-h-60 flex-col justify-center px-4 pb-4 text-ink-2">
      <p>No samples in this range.</p>
      {reason !== undefined && reason !== '' && (
        <p className="mt-1 text-small text-ink-3 [overflow-wrap:anywhere]">
          {collector?.collector}: {reason}
        </p>
      )}
    </div>
  );
}
