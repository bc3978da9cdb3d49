import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { UNITS } from '@/common/base/metric';
import { asSegment, segmentsOfPath } from '@/common/metrics/graphite/metric-name';
import { parsePattern } from '@/common/metrics/graphite/metric-pattern';
import { type FoundMetric, MetricTree } from '@/common/metrics/graphite/metric-tree';
import type { Database } from '@/server/db/database';
import { LIVE_RETENTION_MS, liveDayOf } from '../storage/live-day';
import type { SampleStore } from '../storage/sample-store';
import { findSeriesPaths } from '../storage/series-queries';
import { readNodeNames } from './source-name-queries';

/** The cache limit, at about 100 bytes per metric. Least recently used nodes are evicted. */
const METRICS_HELD_MAX = 500_000;

/** Nodes per statement, to limit how long the embedded database is blocked. */
const NODES_AT_ONCE = 50;

interface HeldTree {
  readonly tree: MetricTree;
  /** The node's series version at read time. */
  readonly version: number;
  readonly readAtMs: number;
}

export interface MetricNamesDeps {
  readonly database: Database;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly store: Pick<SampleStore, 'seriesVersion'>;
}

interface WantedMetrics {
  /** Matches only metrics with samples since this time. */
  readonly sinceMs: number;
  readonly countMax: number;
  /** Filters nodes by ID. */
  readonly isSelected?: (nodeId: string) => boolean;
}

/**
 * Resolves Graphite names, `<node>.<series path>`, with unsupported characters replaced by `_`. A
 * queried node's active series are cached until it gets new ones.
 */
export class MetricNames {
  readonly #database: Database;
  readonly #clock: Pick<Clock, 'wallMs'>;
  readonly #store: Pick<SampleStore, 'seriesVersion'>;
  /** Keyed by node and the earliest day of activity. */
  readonly #held = new Map<string, HeldTree>();
  #heldMetrics = 0;

  constructor({ database, clock, store }: MetricNamesDeps) {
    this.#database = database;
    this.#clock = clock;
    this.#store = store;
  }

  /**
   * Matching metrics and branches, sorted by name.
   * @throws {AppError} INVALID for more than `countMax` matches
   */
  async find(
    pattern: string,
    { sinceMs, countMax, isSelected = () => true }: WantedMetrics,
  ): Promise<FoundMetric[]> {
    const liveDay = liveDayOf(sinceMs, this.#clock.wallMs());
    const [first, ...rest] = parsePattern(pattern);
    const nodes = (await readNodeNames(this.#database, asSegment)).filter(
      ({ id, name }) => first?.test(name) && isSelected(id),
    );
    const found: FoundMetric[] = rest.length === 0 ? nodes.map(({ name }) => ({ name })) : [];
    for (let start = 0; start < nodes.length && rest.length > 0; start += NODES_AT_ONCE) {
      const some = nodes.slice(start, start + NODES_AT_ONCE);
      const trees = await this.#trees(
        some.map(({ id }) => id),
        liveDay,
      );
      for (const [index, { name }] of some.entries()) {
        for (const metric of trees[index]?.find(rest, name) ?? []) found.push(metric);
      }
      if (found.length > countMax) throw tooMany(pattern, countMax);
    }
    return found.sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
  }

  async #trees(nodeIds: readonly string[], liveDay: number): Promise<MetricTree[]> {
    const nowMs = this.#clock.wallMs();
    const known = new Map<string, HeldTree>();
    for (const id of nodeIds) {
      const held = this.#held.get(`${id}/${liveDay}`);
      const isFresh = nowMs - (held?.readAtMs ?? 0) < LIVE_RETENTION_MS;
      if (isFresh && held?.version === this.#store.seriesVersion(id)) known.set(id, held);
    }
    const unknown = nodeIds.filter((id) => !known.has(id));
    const read = await this.#read(unknown, liveDay);
    return nodeIds.map((id) => {
      const held = known.get(id) ?? read.get(id);
      if (held === undefined) return new MetricTree();
      this.#hold(`${id}/${liveDay}`, held);
      return held.tree;
    });
  }

  async #read(nodeIds: readonly string[], liveDay: number): Promise<Map<string, HeldTree>> {
    const readAtMs = this.#clock.wallMs();
    const read = new Map(
      nodeIds.map((id) => {
        return [id, { readAtMs, tree: new MetricTree(), version: this.#store.seriesVersion(id) }];
      }),
    );
    if (nodeIds.length === 0) return read;
    const rows = await findSeriesPaths(this.#database, nodeIds, liveDay);
    for (const { id, nodeId, path, labels, kind, unit } of rows) {
      const source = {
        seriesId: id,
        isCounter: kind === 'counter',
        // Intern the string, instead of keeping a copy per series.
        unit: UNITS.find((one) => one === unit) ?? 'count',
      };
      read.get(nodeId)?.tree.add(segmentsOfPath(path, labels ?? {}), source);
    }
    return read;
  }

  /** Caches the tree as the most recently used. */
  #hold(key: string, held: HeldTree): void {
    this.#letGo(key);
    this.#held.set(key, held);
    this.#heldMetrics += held.tree.size;
    for (const oldest of this.#held.keys()) {
      if (this.#heldMetrics <= METRICS_HELD_MAX) return;
      this.#letGo(oldest);
    }
  }

  #letGo(key: string): void {
    this.#heldMetrics -= this.#held.get(key)?.tree.size ?? 0;
    this.#held.delete(key);
  }
}

function tooMany(pattern: string, countMax: number): AppError {
  return new AppError(
    'INVALID',
    `${pattern} matches more than ${countMax} metrics. Use fewer wildcards.`,
  );
}
