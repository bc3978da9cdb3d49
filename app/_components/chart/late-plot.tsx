'use client';
import { useSyncExternalStore } from 'react';
import { Skeleton } from '../ui/skeleton';
import type { ChartPlot, ChartPlotProps } from './chart-plot';

let Loaded: typeof ChartPlot | undefined;

// While the samples are on their way, not after them.
const loading = typeof window === 'undefined' ? undefined : load();

/**
 * `ChartPlot`, whose script is no part of the page's first. Not by `next/dynamic`: that suspends even when
 * the script is there, and React then keeps the placeholder for 300 ms.
 */
export function LatePlot(props: ChartPlotProps) {
  const Plot = useSyncExternalStore(
    subscribe,
    () => Loaded,
    () => undefined,
  );
  return Plot === undefined ? <Skeleton className="h-[190px]" /> : <Plot {...props} />;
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
    <p className="flex h-[190px] items-center text-ink-2">
      The script that draws charts did not arrive: load the page again, or show this as a table.
    </p>
  );
}
