import type { Unit } from '@/common/base/metric';
import { type AggregationName, aggregate } from '@/common/metrics/graphite/aggregations';
import { valuesFor } from '@/common/metrics/graphite/rolled-up';
import type { TimeSeries, Value } from '@/common/metrics/graphite/time-series';
import type { Range, RangeSeries } from '@/common/metrics/range';

export interface FittedLine {
  readonly series: TimeSeries;
  readonly unit: Unit;
}

interface Wanted {
  readonly fromMs: number;
  readonly toMs: number;
  readonly points: number;
}

const STEP_SECONDS_DEFAULT = 60;

/** Aligns all lines to common buckets, at the finest resolution that fits the point limit. */
export function exploredRange(
  lines: readonly FittedLine[],
  { fromMs, toMs, points }: Wanted,
): Range & { readonly intervalMs: number } {
  const steps = lines.map(({ series }) => series.stepSeconds);
  const finest = Math.min(...steps, ...(steps.length === 0 ? [STEP_SECONDS_DEFAULT] : []));
  const spanSeconds = (toMs - fromMs) / 1_000;
  const stepSeconds = Math.max(1, Math.ceil(spanSeconds / points / finest)) * finest;
  const firstSeconds = Math.floor(fromMs / 1_000 / stepSeconds) * stepSeconds;
  const buckets = Math.ceil((toMs / 1_000 - firstSeconds) / stepSeconds);
  const grid = { firstSeconds, stepSeconds, buckets };
  return {
    firstMs: firstSeconds * 1_000,
    stepMs: stepSeconds * 1_000,
    buckets,
    resolution: finest >= 3_600 ? 'hours' : 'samples',
    intervalMs: Math.max(finest, ...steps) * 1_000,
    series: lines.map((line, index) => rangeSeries(line, index, grid)),
  };
}

interface Grid {
  readonly firstSeconds: number;
  readonly stepSeconds: number;
  readonly buckets: number;
}

function rangeSeries({ series, unit }: FittedLine, seriesId: number, grid: Grid): RangeSeries {
  const column = (how: AggregationName, values: readonly Value[]) => {
    const made = new Array<Value>(grid.buckets).fill(null);
    for (const [index, some] of bucketsOf({ ...series, values }, grid)) {
      made[index] = aggregate(how, some);
    }
    return made;
  };
  const mean = column(series.consolidateBy, series.values);
  const min = column('min', valuesFor(series, 'min'));
  const max = column('max', valuesFor(series, 'max'));
  const { name } = series;
  return { seriesId, metric: name, labels: {}, path: name, unit, kind: 'gauge', mean, min, max };
}

/** Values are sorted, so each bucket's values are contiguous. */
function* bucketsOf(
  { startSeconds, stepSeconds, values }: TimeSeries,
  grid: Grid,
): Generator<readonly [index: number, values: readonly Value[]]> {
  const bucketAt = (place: number) =>
    Math.floor((startSeconds + place * stepSeconds - grid.firstSeconds) / grid.stepSeconds);
  let from = 0;
  for (let place = 1; place <= values.length; place++) {
    const index = bucketAt(from);
    if (place < values.length && bucketAt(place) === index) continue;
    if (index >= 0 && index < grid.buckets) yield [index, values.slice(from, place)];
    from = place;
  }
}
