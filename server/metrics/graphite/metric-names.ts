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

/** Metrics held in memory, some 100 bytes each; beyond it the nodes asked for longest ago go. */
const METRICS_HELD_MAX = 500_000;

/** Read by one statement: others wait for the embedded database meanwhile. */
const NODES_AT_ONCE = 50;

interface HeldTree {
  readonly tree: MetricTree;
  /** Of the node's series when they were read. */
  readonly version: number;
  readonly readAtMs: number;
}

export interface MetricNamesDeps {
  readonly database: Database;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly store: Pick<SampleStore, 'seriesVersion'>;
}

interface WantedMetrics {
  /** Those are found that had samples since then. */
  readonly sinceMs: number;
  readonly countMax: number;
  /** By its id, whether a node is looked at. */
  readonly isMeant?: (nodeId: string) => boolean;
}

/**
 * What metrics are called for Graphite: `<node>.<path of the series>`, with what Graphite cannot have
 * in a word as `_`. Nodes that were asked for are held in memory until they have new series, those that were
 * over by then left out.
 */
export class MetricNames {
  readonly #database: Database;
  readonly #clock: Pick<Clock, 'wallMs'>;
  readonly #store: Pick<SampleStore, 'seriesVersion'>;
  /** By node and the day since which its metrics had samples. */
  readonly #held = new Map<string, HeldTree>();
  #heldMetrics = 0;

  constructor({ database, clock, store }: MetricNamesDeps) {
    this.#database = database;
    this.#clock = clock;
    this.#store = store;
  }

  /**
   * What a pattern names, ordered by name; branches too.
   * @throws {AppError} INVALID when that is more than `countMax`
   */
  async find(
    pattern: string,
    { sinceMs, countMax, isMeant = () => true }: WantedMetrics,
  ): Promise<FoundMetric[]> {
    const liveDay = liveDayOf(sinceMs, this.#clock.wallMs());
    const [first, ...rest] = parsePattern(pattern);
    const nodes = (await readNodeNames(this.#database, asSegment)).filter(
      ({ id, name }) => first?.test(name) && isMeant(id),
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
        // One text for all series, instead of one for each.
        unit: UNITS.find((one) => one === unit) ?? 'count',
      };
      read.get(nodeId)?.tree.add(segmentsOfPath(path, labels ?? {}), source);
    }
    return read;
  }

  /** As the one asked for last. */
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
