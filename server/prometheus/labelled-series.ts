import type { Clock } from '@/common/clock';
import { AppError } from '@/common/errors';
import { matcherOf } from '@/common/promql/matcher';
import { asLabelName, asMetricName } from '@/common/promql/metric-labels';
import type { LabelledSeries, MetricDescription, SeriesIndex } from '@/common/promql/query-source';
import type { Matcher } from '@/common/promql/syntax';
import { keyOf, type Labels } from '@/common/promql/vector';
import { type NodeName, readNodeNames } from '../graphite/node-names';
import { liveDayOf } from '../metrics/live-day';
import { HeldSeries, type HeldSeriesDeps } from './held-series';

/** A metric that nobody had before is found after so long. */
const METRICS_KEPT_MS = 30_000;

/** A node that is new, or has another name, is after this: panels of one page ask at the same time. */
const NODES_KEPT_MS = 5_000;

/** Series that one selector may name. */
const SERIES_MAX = 20_000;

export interface SeriesByLabelsDeps extends HeldSeriesDeps {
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

interface MetricRow extends Omit<MetricDescription, 'type'> {
  readonly metric: string;
  readonly kind: string;
}

/** Finds series by labels, as Prometheus has them: `__name__`, `node`, and those of the collector. */
export class SeriesByLabels implements SeriesIndex {
  readonly #deps: SeriesByLabelsDeps;
  readonly #held: HeldSeries;
  /** By the day since which they had samples. */
  readonly #metrics = new Map<number, KnownMetrics>();
  #nodes: readonly NodeName[] = [];
  #nodesAtMs = Number.NEGATIVE_INFINITY;

  constructor(deps: SeriesByLabelsDeps) {
    this.#deps = deps;
    this.#held = new HeldSeries(deps);
  }

  /**
   * In the order of their labels.
   * @throws {AppError} INVALID for too many
   */
  async find(matchers: readonly Matcher[], sinceMs: number): Promise<LabelledSeries[]> {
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
    const nodes = isOfAll ? all : all.filter(({ name }) => isNode({ node: name }));
    const found = (await this.#held.find(metrics, nodes, liveDay)).filter(({ labels }) =>
      tests.every((matches) => matches(labels)),
    );
    if (found.length > SERIES_MAX) {
      throw new AppError('INVALID', `${found.length} series match: add labels to the selector.`);
    }
    return found
      .map((series) => ({ series, key: keyOf(series.labels) }))
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .map(({ series }) => series);
  }

  /** Labels that any series has; much cheaper than to find all series. */
  async labels(sinceMs: number): Promise<string[]> {
    const own = await this.#ownLabels(this.#liveDayOf(sinceMs));
    return ['__name__', 'node', ...own.map(asLabelName)];
  }

  /** Values that a label has in any series. */
  async values(label: string, sinceMs: number): Promise<string[]> {
    const liveDay = this.#liveDayOf(sinceMs);
    if (label === '__name__')
      return (await this.#names(liveDay)).map(({ labels }) => labels.__name__);
    if (label === 'node') return (await this.#nodeNames()).map(({ name }) => name);
    const own = (await this.#ownLabels(liveDay)).filter((name) => asLabelName(name) === label);
    const { rows } = await this.#deps.database.query<{ value: string }>(
      `SELECT DISTINCT l.value FROM "Series", jsonb_each_text(labels) l
       WHERE "liveDay" >= $1 AND l.key = ANY($2::text[])`,
      [liveDay, own],
    );
    return rows.map(({ value }) => value);
  }

  async #ownLabels(liveDay: number): Promise<string[]> {
    const { rows } = await this.#deps.database.query<{ name: string }>(
      'SELECT DISTINCT jsonb_object_keys(labels) AS name FROM "Series" WHERE "liveDay" >= $1',
      [liveDay],
    );
    return rows.map(({ name }) => name);
  }

  /** What is known of each metric. */
  async describe(): Promise<Record<string, MetricDescription[]>> {
    const { rows } = await this.#deps.database.query<MetricRow>(
      `SELECT DISTINCT ON (metric) metric, kind, help, unit FROM "Series" WHERE "liveDay" >= $1
       ORDER BY metric, id`,
      [this.#liveDayOf(this.#deps.clock.wallMs())],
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
    if (nowMs - this.#nodesAtMs < NODES_KEPT_MS) return this.#nodes;
    this.#nodes = await readNodeNames(this.#deps.database, (name) => name);
    this.#nodesAtMs = nowMs;
    return this.#nodes;
  }

  #liveDayOf(sinceMs: number): number {
    return liveDayOf(sinceMs, this.#deps.clock.wallMs());
  }

  /** Of all metrics that any node has; reading them goes through all series. */
  async #names(liveDay: number): Promise<readonly MetricName[]> {
    const nowMs = this.#deps.clock.nowMs();
    for (const [day, { atMs }] of this.#metrics) {
      if (nowMs - atMs >= METRICS_KEPT_MS) this.#metrics.delete(day);
    }
    const known = this.#metrics.get(liveDay);
    if (known !== undefined) return known.names;
    const { rows } = await this.#deps.database.query<{ metric: string }>(
      'SELECT DISTINCT metric FROM "Series" WHERE "liveDay" >= $1',
      [liveDay],
    );
    const names = rows.map(({ metric }) => ({
      metric,
      labels: { __name__: asMetricName(metric) },
    }));
    this.#metrics.set(liveDay, { names, atMs: nowMs });
    return names;
  }
}
