import type { ReportSink } from '@/agent/collectors/report-sink';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Labels, MetricKind, Unit } from '@/common/base/metric';
import type { GraphiteResponse } from '@/common/metrics/graphite/http-api';
import type { HourRollUp } from '@/common/metrics/series/roll-up';
import type { SampleStore } from './sample-store';

/** A local metric. Its name, `<node>.<path>`, is the same in the server's Graphite API. */
export interface LocalMetric {
  readonly name: string;
  readonly unit: Unit;
  readonly kind: MetricKind;
  readonly help: string;
  /** Its identity in packs: metric, labels and expression path. */
  readonly metric: string;
  readonly labels: Labels;
  readonly path: string;
}

/** A metric's stored data, oldest first. */
export interface MetricDump extends LocalMetric {
  readonly samples: readonly (readonly [atMs: number, value: number])[];
  readonly hours: readonly HourRollUp[];
}

/** An item of `list` in the original's tree. A folder has child segments. */
export interface ListItem {
  readonly title: string;
  readonly key: string;
  readonly folder: boolean;
  readonly lazy: boolean;
}

/** Access to this node's locally stored samples. */
export interface MetricApi {
  /** GET /v1/metrics?start=…; GET /list/:start in the original's format. Filters by name prefix. */
  list(start: string): readonly LocalMetric[];
  /** GET /_ui_list/:key: the direct children of a branch. */
  below(key: string): readonly ListItem[];
  /**
   * GET /v1/metrics/:name?from=…&until=…, in Graphite time syntax. Default: one day.
   * @throws {AppError} NOT_FOUND, INVALID
   */
  dump(name: string, given: URLSearchParams): Promise<MetricDump>;
  /**
   * POST /v1/metrics with `{"name": "shop.orders", "value": 3}` and an optional `"atMs"`, which
   * defaults to now.
   * @returns the local metric name
   * @throws {AppError} INVALID if the name is invalid or belongs to a collector
   */
  put(body: unknown): string;
  /**
   * /render, /metrics/find, /metrics/expand and the other Graphite routes that Grafana uses.
   * @throws {AppError}
   */
  graphite(path: string, given: URLSearchParams): Promise<GraphiteResponse>;
  /**
   * /api/v1/query and the other Prometheus routes that Grafana uses.
   * @throws {AppError}
   */
  prometheus(path: string, given: URLSearchParams): Promise<string>;
}

export interface MetricApiDeps {
  readonly store: SampleStore;
  readonly clock: Clock;
  /** Receives manually submitted samples, for the server and the store. */
  readonly sink: Pick<ReportSink, 'samples'>;
  /** The node's display name. */
  readonly node: () => string;
  readonly isCollector: (name: string) => boolean;
}

/** Loaded on the first query, to save memory in agents that are never queried. */
export function lazyMetricApi(
  deps: Omit<MetricApiDeps, 'store'> & { readonly store: SampleStore | undefined },
): () => Promise<MetricApi> {
  let loading: Promise<MetricApi> | undefined;
  return async () => {
    const { store } = deps;
    if (store === undefined) {
      throw new AppError(
        'CONFLICT',
        'Local sample storage is unavailable. See store.enabled in agent.yaml and the log.',
      );
    }
    loading ??= import('./create-metric-api').then(({ createMetricApi }) =>
      createMetricApi({ ...deps, store }),
    );
    return loading;
  };
}
