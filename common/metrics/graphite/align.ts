import { type AggregationName, aggregate } from './aggregations';
import { endOf, type TimeSeries, type Value } from './time-series';

/** Series on a shared time grid. */
export interface Aligned {
  readonly startSeconds: number;
  readonly stepSeconds: number;
  readonly columns: readonly (readonly Value[])[];
}

/**
 * Consolidates series to their finest common step, each with its own function, as Graphite does.
 * Unlike Graphite, it aligns values by timestamp.
 */
export function align(list: readonly TimeSeries[]): Aligned {
  const stepSeconds = list.map((series) => series.stepSeconds).reduce(commonMultiple, 1);
  const phase = list.find((series) => series.stepSeconds === stepSeconds)?.startSeconds ?? 0;
  const coarse = list.map((series) => bands(series, stepSeconds, phase));
  const starts = coarse.map((series) => series.startSeconds);
  const first = Math.min(...starts);
  const isMixed = list.some((series) => series.stepSeconds !== stepSeconds);
  // An edge step covered only by the finer series would look like a dip.
  const startSeconds = isMixed ? Math.min(Math.max(...starts), first + stepSeconds) : first;
  const end = Math.max(...coarse.map(endOf));
  const length = Math.ceil((end - startSeconds) / stepSeconds);
  const columns = coarse.map(({ values, startSeconds: start }) => {
    const ahead = Math.round((start - startSeconds) / stepSeconds);
    if (ahead === 0 && values.length === length) return values;
    return Array.from({ length }, (_, index) => values[index - ahead] ?? null);
  });
  return { startSeconds, stepSeconds, columns };
}

/** Aggregates all series at each step. */
export function combine(
  { columns }: Aligned,
  how: AggregationName | ((row: readonly Value[]) => Value),
): Value[] {
  const make = typeof how === 'function' ? how : (row: readonly Value[]) => aggregate(how, row);
  const [first = []] = columns;
  return first.map((_, index) => {
    const row: Value[] = [];
    for (const column of columns) row.push(column[index] ?? null);
    return make(row);
  });
}

/**
 * Downsamples to steps aligned to multiples of their width. Drops a leading partial step, whose sum
 * would be wrong.
 */
export function coarser(series: TimeSeries, stepSeconds: number): TimeSeries {
  if (stepSeconds <= series.stepSeconds) return series;
  const startSeconds = Math.ceil(series.startSeconds / stepSeconds) * stepSeconds;
  const skipped = Math.round((startSeconds - series.startSeconds) / series.stepSeconds);
  const rest = { ...series, startSeconds, values: series.values.slice(skipped) };
  return bands(rest, stepSeconds, startSeconds);
}

/** Downsamples to steps aligned to `phase`. The first and last may be partial. */
function bands(series: TimeSeries, stepSeconds: number, phase: number): TimeSeries {
  if (stepSeconds <= series.stepSeconds) return series;
  const before = Math.floor((series.startSeconds - phase) / stepSeconds);
  const startSeconds = phase + before * stepSeconds;
  const width = Math.round(stepSeconds / series.stepSeconds);
  const missing = Math.round((series.startSeconds - startSeconds) / series.stepSeconds);
  const values: Value[] = [];
  for (let start = -missing; start < series.values.length; start += width) {
    const band = series.values.slice(Math.max(0, start), start + width);
    values.push(aggregate(series.consolidateBy, band));
  }
  return { ...series, startSeconds, stepSeconds, values };
}

function commonMultiple(a: number, b: number): number {
  return (a / commonDivisor(a, b)) * b;
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b);
}
