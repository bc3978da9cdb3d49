import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { matcherOf } from '@/common/metrics/promql/matcher';
import { asLabelName, asMetricName } from '@/common/metrics/promql/metric-labels';
import type {
  LabelledSeries,
  MetricDescription,
  SeriesIndex,
} from '@/common/metrics/promql/query-source';
import type { Matcher } from '@/common/metrics/promql/syntax';
import { keyOf, type Labels } from '@/common/metrics/promql/vector';
import { type NodeName, readNodeNames } from '../graphite/source-name-queries';
import { liveDayOf } from '../storage/live-day';
import {
  findLabelNames,
  findLabelValues,
  findMetricDescriptions,
  findMetricNames,
} from '../storage/series-queries';
import { HONOR_SUFFIX, keepsNodeLabel } from './own-labels';
import { RULE_SOURCE } from './rule-source';
import { SeriesCache, type SeriesCacheDeps } from './series-cache';

/** The cache lifetime, after which new metric names become visible. */
const METRICS_CACHE_MS = 30_000;

/** The cache lifetime for node names, which lets a page's panels share a read. */
const NODES_CACHE_MS = 5_000;

/** Maximum series per selector. */
const SERIES_MAX = 20_000;

export interface SeriesByLabelsDeps extends SeriesCacheDeps {
  readonly clock: Clock;
}

interface MetricName {
  readonly metric: string;
  readonly labels: { readonly __name__: string };
}

interface KnownMetrics {
  readonly names: readonly MetricName[];
  readonly atMs: number;
}

/** Finds series by Prometheus labels: `__name__`, `node` and the collector's labels. */
export class SeriesByLabels implements SeriesIndex {
  readonly #deps: SeriesByLabelsDeps;
  readonly #held: SeriesCache;
  /** Keyed by the earliest day of activity. */
  readonly #metrics = new Map<number, KnownMetrics>();
  #nodes: readonly NodeName[] = [];
  #nodesAtMs = Number.NEGATIVE_INFINITY;
  #recordedVersion = 0;

  constructor(deps: SeriesByLabelsDeps) {
    this.#deps = deps;
    this.#held = new SeriesCache(deps);
  }

  /**
   * Sorted by labels.
   * @throws {AppError} INVALID for too many series
   */
  async find(matchers: readonly Matcher[], sinceMs: number): Promise<LabelledSeries[]> {
    this.#noticeRecordedSeries();
    const liveDay = this.#liveDayOf(sinceMs);
    const tests = matchers.map(matcherOf);
    const testOf = (label: string) => {
      const own = tests.filter((_, at) => matchers[at]?.label === label);
      return (labels: Labels) => own.every((matches) => matches(labels));
    };
    const [isMetric, isNode] = [testOf('__name__'), testOf('node')];
    const known = await this.#names(liveDay);
    const metrics = known.filter(({ labels }) => isMetric(labels)).map(({ metric }) => metric);
    if (metrics.length === 0) return [];
    const isOfAll = matchers.every(({ label }) => label !== 'node');
    const all = await this.#nodeNames();
    const nodes = isOfAll
      ? all
      : all.filter(({ id, name }) => keepsNodeLabel(id) || isNode({ node: name }));
    // The metric name usually comes first and has already matched, so the others narrow sooner.
    const found = tests.reduceRight(
      (series, matches) => series.filter(({ labels }) => matches(labels)),
      await this.#held.find(metrics, nodes, liveDay),
    );
    if (found.length > SERIES_MAX) {
      throw new AppError('INVALID', `${found.length} series match: add labels to the selector.`);
    }
    return found
      .map((series) => ({ series, key: keyOf(series.labels) }))
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .map(({ series }) => series);
  }

  /** All label names. Much cheaper than finding all series. */
  async labels(sinceMs: number): Promise<string[]> {
    const own = await this.#ownLabels(this.#liveDayOf(sinceMs));
    return ['__name__', 'node', ...own.map(asLabelName)];
  }

  /** All values of a label. */
  async values(label: string, sinceMs: number): Promise<string[]> {
    const liveDay = this.#liveDayOf(sinceMs);
    if (label === '__name__')
      return (await this.#names(liveDay)).map(({ labels }) => labels.__name__);
    if (label === 'node') {
      const sources = await this.#nodeNames();
      const names = sources.filter(({ id }) => !keepsNodeLabel(id)).map(({ name }) => name);
      if (!sources.some(({ id }) => id.endsWith(HONOR_SUFFIX))) return names;
      const sent = await findLabelValues(this.#deps.database, liveDay, ['node']);
      return [...new Set([...names, ...sent.map(({ value }) => value)])];
    }
    const own = (await this.#ownLabels(liveDay)).filter((name) => asLabelName(name) === label);
    const rows = await findLabelValues(this.#deps.database, liveDay, own);
    return rows.map(({ value }) => value);
  }

  /** A rule must see the series that the previous rule has just created. */
  #noticeRecordedSeries(): void {
    const version = this.#deps.store.seriesVersion(RULE_SOURCE.id);
    if (version === this.#recordedVersion) return;
    this.#recordedVersion = version;
    this.#metrics.clear();
    this.#nodesAtMs = Number.NEGATIVE_INFINITY;
  }

  async #ownLabels(liveDay: number): Promise<string[]> {
    const rows = await findLabelNames(this.#deps.database, liveDay);
    return rows.map(({ name }) => name);
  }

  /** Metadata by metric. */
  async describe(): Promise<Record<string, MetricDescription[]>> {
    const rows = await findMetricDescriptions(
      this.#deps.database,
      this.#liveDayOf(this.#deps.clock.wallMs()),
    );
    return Object.fromEntries(
      rows.map(({ metric, kind, help, unit }) => [
        asMetricName(metric),
        [{ type: kind, help, unit }],
      ]),
    );
  }

  async #nodeNames(): Promise<readonly NodeName[]> {
    const nowMs = this.#deps.clock.nowMs();
    if (nowMs - this.#nodesAtMs < NODES_CACHE_MS) return this.#nodes;
    this.#nodes = await readNodeNames(this.#deps.database, (name) => name);
    this.#nodesAtMs = nowMs;
    return this.#nodes;
  }

  #liveDayOf(sinceMs: number): number {
    return liveDayOf(sinceMs, this.#deps.clock.wallMs());
  }

  /** All metric names. Reading them scans all series. */
  async #names(liveDay: number): Promise<readonly MetricName[]> {
    const nowMs = this.#deps.clock.nowMs();
    for (const [day, { atMs }] of this.#metrics) {
      if (nowMs - atMs >= METRICS_CACHE_MS) this.#metrics.delete(day);
    }
    const known = this.#metrics.get(liveDay);
    if (known !== undefined) return known.names;
    const rows = await findMetricNames(this.#deps.database, liveDay);
    const names = rows.map(({ metric }) => ({
      metric,
      labels: { __name__: asMetricName(metric) },
    }));
    this.#metrics.set(liveDay, { names, atMs: nowMs });
    return names;
  }
}
