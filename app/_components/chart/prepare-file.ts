import { asCsv, type Cell } from '@/common/base/csv';
import type { Unit } from '@/common/base/metric';
import type { Range } from '@/common/metrics/range';
import type { ChartSeries } from './chart-series';

/** The visible part of a chart. */
export interface VisibleChart {
  readonly title: string;
  readonly unit: Unit;
  readonly range: Range;
  readonly series: readonly ChartSeries[];
  /** Half-open range of bucket indices. */
  readonly buckets: readonly [first: number, end: number];
}

/** One row per bucket, oldest first: UTC start time, then each series' mean. Gaps are empty. */
export function chartCsv({ unit, range, series, buckets: [first, end] }: VisibleChart): string {
  const rows: Cell[][] = [['time', ...series.map(({ label }) => `${label} (${unit})`)]];
  for (let index = first; index < end; index++) {
    const values = series.map(({ mean }) => mean[index] ?? null);
    rows.push([timeOf(range, index), ...values]);
  }
  return asCsv(rows);
}

/** `{ title, unit, stepSeconds, times, series: [{ label, mean, min, max }] }`; a gap is null. */
export function chartJson({ title, unit, range, series, buckets }: VisibleChart): string {
  const [first, end] = buckets;
  const times = Array.from({ length: Math.max(0, end - first) }, (_, index) =>
    timeOf(range, first + index),
  );
  const columns = series.map(({ label, mean, min, max }) => ({
    label,
    mean: mean.slice(first, end),
    min: min.slice(first, end),
    max: max.slice(first, end),
  }));
  return `${JSON.stringify({ title, unit, stepSeconds: range.stepMs / 1_000, times, series: columns })}\n`;
}

/** `network-throughput.csv` */
export function chartFileName(title: string, ending: 'csv' | 'json'): string {
  const words = title.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? ['chart'];
  return `${words.join('-').slice(0, 80)}.${ending}`;
}

function timeOf({ firstMs, stepMs }: Range, index: number): string {
  return new Date(firstMs + index * stepMs).toISOString();
}
