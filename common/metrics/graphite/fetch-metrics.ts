import type { Fetch } from './evaluate';
import type { FoundMetric, MetricSource } from './metric-tree';
import { QueryError } from './query-error';
import { valuesFor } from './rolled-up';
import type { StepReader } from './step-reader';
import type { TimeSeries } from './time-series';

export type SampledMetric = FoundMetric & {
  readonly source: MetricSource;
  /** Set for metrics found by tag. */
  readonly tags?: TimeSeries['tags'];
};

/** Whether the name is a leaf with stored samples. */
export function hasSource(metric: FoundMetric): metric is SampledMetric {
  return metric.source !== undefined;
}

/**
 * Per-flush counts from our StatsD or Etsy's are summed when downsampled, as in the recommended
 * carbon setup (StatsD's docs/graphite.md, "Storage Aggregation").
 */
function isSummed(name: string): boolean {
  const [path = ''] = name.split(';', 1);
  const isCounted = /(^|\.)statsd?[._](counters|timers|histograms)[._]/.test(path);
  return path.startsWith('stats_counts.') || (isCounted && /[._](count|sum)$/.test(path));
}

/** Fetches matching metrics that have had samples since the start of the request. */
export function fetchBy(
  find: (pattern: string, sinceMs: number) => Promise<readonly SampledMetric[]>,
  reader: Pick<StepReader, 'read'>,
): Fetch {
  return async (pattern, wanted) => {
    if (wanted.fromSeconds < 0) throw new QueryError('The time range starts before 1970');
    const metrics = await find(pattern, wanted.fromSeconds * 1_000);
    const steps = await reader.read(
      metrics.map(({ source }) => source),
      wanted,
    );
    return metrics.map(({ name, tags = { name } }, index) => {
      const read = steps[index] as (typeof steps)[number];
      const values = isSummed(name) ? valuesFor(read, 'sum') : read.values;
      return { name, pathExpression: pattern, tags, ...read, values, consolidateBy: 'average' };
    });
  };
}
