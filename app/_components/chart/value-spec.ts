import type { Range, RangeSeries, SeriesRow } from '@/common/metrics/range';
import type { ChartColour, ChartSeries, ChartSpec } from './chart-series';
import { rowsOf, type ValueLine } from './value-line';

const LINES_MAX = 8;

/** Chart spec for a check's value and thresholds; undefined if the series are missing. */
export function valueSpecOf(
  title: string,
  line: ValueLine,
  rows: readonly SeriesRow[],
): ChartSpec | undefined {
  const selected = rowsOf(rows, line.path).slice(0, LINES_MAX);
  const [first] = selected;
  if (first === undefined) return undefined;
  const isAsIs = line.of(1) === 1 && line.of(2) === 2;
  const isShare = first.unit === 'percent';
  return {
    id: `value ${line.path}`,
    title,
    hidesCreateAlert: true,
    collector: first.path.split('.')[0] ?? '',
    select: selected.map(({ metric, labels }) => ({ metric, labels })),
    unit: isAsIs || isShare ? first.unit : 'ratio',
    ...(isShare && { valueMax: 100 }),
    prepare: (range) => [
      ...range.series.slice(0, LINES_MAX).map((series, index) => lineFor(series, index, line)),
      ...line.thresholds.map((threshold) => thresholdFor(threshold, range)),
    ],
  };
}

function lineFor(series: RangeSeries, index: number, { of }: ValueLine): ChartSeries {
  const taken = (values: readonly (number | null)[]) =>
    values.map((value) => (value === null ? null : of(value)));
  // A decreasing transform swaps the minimum and maximum.
  const [least, most] = of(1) <= of(2) ? [series.min, series.max] : [series.max, series.min];
  return {
    key: series.path,
    label: Object.values(series.labels).join(' ') || 'value',
    colour: ((index % LINES_MAX) + 1) as ChartColour,
    mean: taken(series.mean),
    min: taken(least),
    max: taken(most),
  };
}

function thresholdFor({ name, value }: ValueLine['thresholds'][number], range: Range): ChartSeries {
  const flat = Array.from({ length: range.buckets }, () => value);
  const colour = name === 'critical' ? 'critical' : 'warning';
  return {
    key: name,
    label: `${name} threshold`,
    colour,
    mean: flat,
    min: flat,
    max: flat,
    role: 'reference',
  };
}
