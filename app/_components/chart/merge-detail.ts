import { DAY_MS } from '@/common/base/duration';
import type { Range, RangeSeries } from '@/common/metrics/range';
import type { StoredSamples } from '@/common/metrics/stored-samples';
import type { TimeSpan } from './time-range';

/** Delays shorter than this many intervals are not gaps. */
const GAP_INTERVALS = 2.5;

/**
 * Finds gaps that the node may be able to fill: within the last day, at raw resolution.
 * @returns the samples to request; undefined if a request would not help
 */
export function missingDetail(
  { firstMs, stepMs, buckets, resolution, series }: Range,
  intervalMs: number,
  nowMs: number,
): TimeSpan | undefined {
  const fromMs = Math.max(firstMs, nowMs - DAY_MS);
  const toMs = Math.min(firstMs + buckets * stepMs, nowMs);
  if (resolution !== 'samples' || stepMs >= 1.5 * intervalMs || fromMs >= toMs) return undefined;
  const first = Math.ceil((fromMs - firstMs) / stepMs);
  const end = Math.floor((toMs - firstMs) / stepMs);
  const longest = (GAP_INTERVALS * intervalMs) / stepMs;
  const isMissed = series.some(({ mean }) => longestGap(mean.slice(first, end)) > longest);
  return isMissed ? { fromMs, toMs } : undefined;
}

function longestGap(values: RangeSeries['mean']): number {
  let longest = 0;
  let gap = 0;
  for (const value of values) {
    gap = value === null ? gap + 1 : 0;
    longest = Math.max(longest, gap);
  }
  return longest;
}

/** Fills empty buckets from the node's local samples. Returns the same range if none are filled. */
export function mergeDetail(range: Range, stored: readonly StoredSamples[]): Range {
  let filled = 0;
  const series = range.series.map((one) => {
    const own = stored.find((other) => isSame(one, other));
    if (own === undefined) return one;
    const [mean, min, max] = [[...one.mean], [...one.min], [...one.max]];
    for (const [index, values] of byBucket(range, own.samples)) {
      if (one.mean[index] !== null) continue;
      mean[index] = values.reduce((sum, value) => sum + value, 0) / values.length;
      min[index] = Math.min(...values);
      max[index] = Math.max(...values);
      filled += 1;
    }
    return { ...one, mean, min, max };
  });
  return filled === 0 ? range : { ...range, series };
}

function byBucket({ firstMs, stepMs, buckets }: Range, samples: StoredSamples['samples']) {
  const found = new Map<number, number[]>();
  for (const [atMs, value] of samples) {
    const index = Math.floor((atMs - firstMs) / stepMs);
    if (index < 0 || index >= buckets) continue;
    const values = found.get(index);
    if (values === undefined) found.set(index, [value]);
    else values.push(value);
  }
  return found;
}

function isSame(series: RangeSeries, { metric, labels }: StoredSamples): boolean {
  const names = Object.keys(labels);
  return (
    series.metric === metric &&
    names.length === Object.keys(series.labels).length &&
    names.every((name) => series.labels[name] === labels[name])
  );
}
