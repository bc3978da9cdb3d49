import type { ReportSink } from '@/agent/collectors/report-sink';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Labels, MetricKind, Unit } from '@/common/base/metric';
import type { GraphiteResponse } from '@/common/metrics/graphite/http-api';
import type { HourRollUp } from '@/common/metrics/series/roll-up';
import type { SampleStore } from './sample-store';

/** A metric of this node by its name, `<node>.<path>`, which is that of the server's Graphite too. */
export interface LocalMetric {
  readonly name: string;
  readonly unit: Unit;
  readonly kind: MetricKind;
  readonly help: string;
  /** As packs name it: the metric, its labels, its path in expressions. */
  readonly metric: string;
  readonly labels: Labels;
  readonly path: string;
}

/** What is stored of a metric, oldest first. */
export interface MetricDump extends LocalMetric {
  readonly samples: readonly (readonly [atMs: number, value: number])[];
  readonly hours: readonly HourRollUp[];
}

/** `list` of the original's tree: a folder has further words below it. */
export interface ListItem {
  readonly title: string;
  readonly key: string;
  readonly folder: boolean;
  readonly lazy: boolean;
}

/** The samples that this node keeps itself. */
export interface MetricApi {
  /** GET /v1/metrics?start=…; GET /list/:start in the form of the original: those whose names begin so. */
  list(start: string): readonly LocalMetric[];
  /** GET /_ui_list/:key: what is right below a branch. */
  below(key: string): readonly ListItem[];
  /**
   * GET /v1/metrics/:name?from=…&until=…, in Graphite's words for times; a day by default.
   * @throws {AppError} NOT_FOUND, INVALID
   */
  dump(name: string, given: URLSearchParams): Promise<MetricDump>;
  /**
   * POST /v1/metrics with `{"name": "shop.orders", "value": 3}`, and `"atMs"` for another time than now.
   * @returns its name here
   * @throws {AppError} INVALID for a name that is none, or belongs to a collector
   */
  put(body: unknown): string;
  /** /render, /metrics/find, /metrics/expand and what else Grafana asks Graphite for @throws {AppError} */
  graphite(path: string, given: URLSearchParams): Promise<GraphiteResponse>;
  /** /api/v1/query and what else Grafana asks Prometheus for @throws {AppError} */
  prometheus(path: string, given: URLSearchParams): Promise<string>;
}

export interface MetricApiDeps {
  readonly store: SampleStore;
  readonly clock: Clock;
  /** Takes what is put by hand, for the server and for the store. */
  readonly sink: Pick<ReportSink, 'samples'>;
  /** As people call it. */
  readonly node: () => string;
  readonly isCollector: (name: string) => boolean;
}

/** Loaded with the first question: an agent that nobody asks does not carry it. */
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
