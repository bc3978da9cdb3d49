import { AppError } from '@/common/base/errors';
import type { HistoryCopyStatus } from '@/common/metrics/history-copy';
import type {
  LiveSamples,
  Range,
  RangeQuery,
  SeriesRow,
  SeriesSelector,
} from '@/common/metrics/range';
import type { ExternalStore, SampleStore, SeriesFrame } from './storage/sample-store';
import { SeriesWatches } from './storage/series-watches';

export interface MetricServiceDeps {
  /** Forwards node samples. */
  readonly forward?: (frames: readonly SeriesFrame[]) => void;
  readonly store: Pick<SampleStore, 'range' | 'rows' | 'lookup' | 'seriesVersion'>;
  readonly externalStore?: Pick<ExternalStore, 'copyHistory'> | undefined;
}

export type MetricService = ReturnType<typeof createMetricService>;

/** Sample queries and subscriptions for the UI. */
export function createMetricService({ store, forward, externalStore }: MetricServiceDeps) {
  const watches = new SeriesWatches(store);

  return {
    /** Buckets for a chart. @throws {AppError} INVALID when too many series are selected. */
    range(query: RangeQuery): Promise<Range> {
      return store.range(query);
    },

    /** List a node's series with their latest samples. */
    rows(nodeId: string): Promise<SeriesRow[]> {
      return store.rows(nodeId);
    },

    /** Publishes applied frames to pages that watch the node. */
    publish(nodeId: string, frames: readonly SeriesFrame[]): void {
      // An external store is polled instead.
      if (externalStore === undefined) watches.publish(nodeId, frames);
      forward?.(frames);
    },

    watchedSeries: (): Promise<number[]> => watches.seriesIds(),

    /** @throws {AppError} CONFLICT with the embedded store */
    async copyHistory(restart: boolean): Promise<HistoryCopyStatus> {
      if (externalStore !== undefined) return externalStore.copyHistory(restart);
      throw new AppError(
        'CONFLICT',
        'This server uses the embedded sample store. Set OPSBRO_VICTORIAMETRICS and restart it first.',
      );
    },

    /** Publishes another server's frame to pages that watch its series. */
    publishForeign(frame: SeriesFrame): void {
      watches.publishForeign(frame);
    },

    /**
     * Streams new samples until `signal` aborts, including those of series created later. Backfill
     * is excluded, and slow readers lose the oldest samples.
     */
    watch(
      nodeId: string,
      selectors: readonly SeriesSelector[],
      signal: AbortSignal | undefined,
    ): AsyncIterable<LiveSamples> {
      return watches.follow(nodeId, selectors, signal);
    },
  };
}
