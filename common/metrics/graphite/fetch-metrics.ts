import type { Fetch } from './evaluate';
import type { FoundMetric, MetricSource } from './metric-tree';
import { QueryError } from './query-error';
import { valuesFor } from './rolled-up';
import type { StepReader } from './step-reader';
import type { TimeSeries } from './time-series';

export type SampledMetric = FoundMetric & {
  readonly source: MetricSource;
  /** Of one that was found by them. */
  readonly tags?: TimeSeries['tags'];
};

/** Whether samples are stored under this very name. */
export function hasSource(metric: FoundMetric): metric is SampledMetric {
  return metric.source !== undefined;
}

/**
 * What statsd counted between two flushes, ours or etsy's: a wider step has the sum of it, as in a carbon that is set up
 * as statsd asks (its docs/graphite.md, "Storage Aggregation").
 */
function isSummed(name: string): boolean {
  const [path = ''] = name.split(';', 1);
  const isCounted = /(^|\.)statsd?[._](counters|timers|histograms)[._]/.test(path);
  return path.startsWith('stats_counts.') || (isCounted && /[._](count|sum)$/.test(path));
}

/** Reads what the patterns of a request name, of metrics that had samples since it begins. */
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
