import type { QueryRange } from '@/common/metrics/graphite/define-function';
import { fetchBy, hasSource, type SampledMetric } from '@/common/metrics/graphite/fetch-metrics';
import type { FoundMetric } from '@/common/metrics/graphite/metric-tree';
import { QueryError } from '@/common/metrics/graphite/query-error';
import { renderTargets } from '@/common/metrics/graphite/render';
import { BY_TAG } from '@/common/metrics/graphite/tag-expression';
import { createTaggedMetrics, findByTags } from '@/common/metrics/graphite/tagged-metrics';
import type { TimeSeries } from '@/common/metrics/graphite/time-series';
import { SeriesByLabels } from '../prometheus/labelled-series';
import { MetricNames, type MetricNamesDeps } from './metric-names';
import { MetricReader, type MetricReaderDeps } from './metric-reader';

/** Maximum names per response. */
const NAMES_MAX = 100_000;
/** Maximum metrics matched by one pattern. */
const METRICS_MAX = 10_000;

export type GraphiteService = ReturnType<typeof createGraphiteService>;

/** Graphite-compatible queries. */
export function createGraphiteService(deps: MetricNamesDeps & MetricReaderDeps) {
  const names = new MetricNames(deps);
  const index = new SeriesByLabels(deps);

  const find = findIn(names);
  const findAll = (pattern: string, sinceMs: number) =>
    pattern.startsWith(BY_TAG) ? findByTags(index, pattern, sinceMs) : find(pattern, sinceMs);

  return {
    tags: (sinceMs: number) => createTaggedMetrics(index, sinceMs),

    /**
     * Matching branches and metrics with samples since `sinceMs`, sorted by name.
     * @throws {AppError} INVALID
     */
    find(pattern: string, sinceMs: number): Promise<FoundMetric[]> {
      return names.find(pattern, { sinceMs, countMax: NAMES_MAX });
    },

    /** The series of all targets, in their order. @throws {AppError} INVALID */
    render(targets: readonly string[], range: QueryRange): Promise<TimeSeries[]> {
      return renderTargets(targets, range, fetchBy(findAll, new MetricReader(deps)));
    },

    /** Renders targets one at a time, sharing one request's read budget. */
    session(watch: FetchWatch) {
      const fetch = fetchBy(findIn(names, watch), new MetricReader(deps));
      return (target: string, range: QueryRange) => renderTargets([target], range, fetch);
    },
  };
}

/** Filters the queried nodes and observes the metrics found. */
export interface FetchWatch {
  isSelected(nodeId: string): boolean;
  onFound(metrics: readonly SampledMetric[]): void;
}

function findIn(names: MetricNames, watch?: FetchWatch) {
  const isSelected = watch && ((nodeId: string) => watch.isSelected(nodeId));
  return async (pattern: string, sinceMs: number): Promise<SampledMetric[]> => {
    if (pattern.startsWith(BY_TAG)) {
      throw new QueryError('Expected a dotted metric path, such as *.cpustats.*');
    }
    const wanted = { sinceMs, countMax: METRICS_MAX, ...(isSelected && { isSelected }) };
    const metrics = (await names.find(pattern, wanted)).filter(hasSource);
    watch?.onFound(metrics);
    return metrics;
  };
}
