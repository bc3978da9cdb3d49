import type { Clock } from '@/common/base/clock';
import type { LabelledSeries } from '@/common/metrics/promql/query-source';
import type { Database } from '@/server/db/database';
import type { NodeName } from '../graphite/source-name-queries';
import { LIVE_RETENTION_MS } from '../storage/live-day';
import type { SampleStore } from '../storage/sample-store';
import { findSeriesOfMetrics } from '../storage/series-queries';
import { queryLabels } from './own-labels';

/** The cache limit, at about 500 bytes per series. Least recently used nodes are evicted. */
const HELD_MAX = 50_000;

/** Queries for more metrics are exploratory and unlikely to repeat, so they are not cached. */
const METRICS_HELD_AT_ONCE = 16;

/** Series of one node. */
interface HeldNode extends NodeName {
  /** The node's series version at read time. */
  readonly version: number;
  readonly readAtMs: number;
  askedAtMs: number;
  /** Keyed by `keyOf`. */
  readonly series: Map<string, LabelledSeries[]>;
}

export interface SeriesCacheDeps {
  readonly database: Database;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly store: Pick<SampleStore, 'seriesVersion'>;
}

/**
 * Caches queried series by metric and node until the node gets new series. Misses use a database
 * index.
 */
export class SeriesCache {
  readonly #deps: SeriesCacheDeps;
  /** By id. */
  readonly #nodes = new Map<string, HeldNode>();

  constructor(deps: SeriesCacheDeps) {
    this.#deps = deps;
  }

  /** All series of these metrics on these nodes, in no order. @param liveDay see `liveDayOf` */
  async find(
    metrics: readonly string[],
    nodes: readonly NodeName[],
    liveDay: number,
  ): Promise<LabelledSeries[]> {
    const nowMs = this.#deps.clock.nowMs();
    const isHeld = metrics.length <= METRICS_HELD_AT_ONCE;
    const wanted = nodes.map((node) =>
      isHeld ? this.#nodeOf(node, nowMs) : this.#newNode(node, nowMs),
    );
    const keys = metrics.map((metric) => keyOf(metric, liveDay));
    const unread = wanted.filter(({ series }) => keys.some((key) => !series.has(key)));
    if (unread.length > 0) {
      await this.#read(metrics, unread, liveDay);
      this.#letGo();
    }
    const found: LabelledSeries[] = [];
    for (const { series } of wanted) {
      for (const key of keys) for (const one of series.get(key) ?? []) found.push(one);
    }
    return found;
  }

  #newNode({ id, name }: NodeName, nowMs: number): HeldNode {
    const version = this.#deps.store.seriesVersion(id);
    return { id, name, version, readAtMs: nowMs, askedAtMs: nowMs, series: new Map() };
  }

  /** Discards the entry if it is outdated or the node was renamed. */
  #nodeOf(node: NodeName, nowMs: number): HeldNode {
    const held = this.#nodes.get(node.id);
    const isGood =
      held?.name === node.name &&
      held.version === this.#deps.store.seriesVersion(node.id) &&
      nowMs - held.readAtMs < LIVE_RETENTION_MS;
    if (isGood) {
      held.askedAtMs = nowMs;
      return held;
    }
    const fresh = this.#newNode(node, nowMs);
    this.#nodes.set(node.id, fresh);
    return fresh;
  }

  async #read(
    metrics: readonly string[],
    nodes: readonly HeldNode[],
    liveDay: number,
  ): Promise<void> {
    const rows = await findSeriesOfMetrics(
      this.#deps.database,
      metrics,
      nodes.map(({ id }) => id),
      liveDay,
    );
    const nodeOf = new Map(nodes.map((node) => [node.id, node]));
    const keys = metrics.map((metric) => keyOf(metric, liveDay));
    for (const { series } of nodes) for (const key of keys) series.set(key, []);
    for (const { id, nodeId, metric, labels, kind, unit } of rows) {
      const node = nodeOf.get(nodeId);
      node?.series.get(keyOf(metric, liveDay))?.push({
        id,
        isCounter: kind === 'counter',
        unit,
        labels: queryLabels(metric, node, labels),
      });
    }
  }

  #letGo(): void {
    const nodes = [...this.#nodes.values()];
    let count = nodes.reduce((sum, node) => sum + sizeOf(node), 0);
    if (count <= HELD_MAX) return;
    for (const node of nodes.sort((a, b) => a.askedAtMs - b.askedAtMs)) {
      this.#nodes.delete(node.id);
      count -= sizeOf(node);
      if (count <= HELD_MAX) return;
    }
  }
}

/** The cache key for a metric's series that were active since a day. */
function keyOf(metric: string, liveDay: number): string {
  return `${liveDay} ${metric}`;
}

function sizeOf({ series }: HeldNode): number {
  return [...series.values()].reduce((sum, { length }) => sum + length, 1);
}
