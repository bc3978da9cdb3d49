import { formatValue } from '@/common/base/format';
import type { Unit } from '@/common/base/metric';
import type { Range } from '@/common/metrics/range';
import { type ChartSeries, withDashes } from './chart-series';
import type { TimeSpan } from './time-range';

/** Statistics for the visible range; null without data. */
export interface Statistics {
  readonly last: number | null;
  readonly min: number | null;
  readonly mean: number | null;
  readonly max: number | null;
}

export interface LegendRow {
  readonly series: ChartSeries;
  readonly statistics: Statistics;
}

export function legendRows(
  series: readonly ChartSeries[],
  range: Range,
  span: TimeSpan,
): readonly LegendRow[] {
  const buckets = bucketsIn(range, span);
  return withDashes(series).map((one) => ({ series: one, statistics: statisticsOf(one, buckets) }));
}

/** The bucket containing a time; undefined if out of range. */
export function bucketAt(range: Range, atMs: number | undefined): number | undefined {
  if (atMs === undefined) return undefined;
  const index = Math.floor((atMs - range.firstMs) / range.stepMs);
  return index >= 0 && index < range.buckets ? index : undefined;
}

/** Half-open range of the bucket indices in `span`. */
export function bucketsIn(range: Range, span: TimeSpan): readonly [first: number, end: number] {
  const first = Math.floor((span.fromMs - range.firstMs) / range.stepMs);
  const end = Math.ceil((span.toMs - range.firstMs) / range.stepMs);
  return [Math.max(0, first), Math.min(range.buckets, end)];
}

function statisticsOf(series: ChartSeries, [first, end]: readonly [number, number]): Statistics {
  const mean = series.mean.slice(first, end).filter((value) => value !== null);
  const min = series.min.slice(first, end).filter((value) => value !== null);
  const max = series.max.slice(first, end).filter((value) => value !== null);
  if (mean.length === 0) return { last: null, min: null, mean: null, max: null };
  return {
    last: mean.at(-1) ?? null,
    min: min.reduce((least, value) => Math.min(least, value), Number.POSITIVE_INFINITY),
    mean: mean.reduce((sum, value) => sum + value, 0) / mean.length,
    max: max.reduce((most, value) => Math.max(most, value), Number.NEGATIVE_INFINITY),
  };
}

/** One-sentence chart summary for screen readers. */
export function summaryOf(title: string, unit: Unit, rows: readonly LegendRow[]): string {
  const known = rows.filter(({ statistics }) => statistics.last !== null);
  if (known.length === 0) return `${title}: no data in this range.`;
  const words = known.map(({ series: { label }, statistics: { last, min, max } }) => {
    const [now, least, most] = [last, min, max].map((value) => formatValue(value, unit));
    return `${label} ${now}, from ${least} to ${most}`;
  });
  return `${title}: ${words.join('; ')}.`;
}
