import type { Cancel, Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import {
  isKeyTooLong,
  type Labels,
  type MetricKind,
  type SeriesDescription,
  seriesKey,
  type Unit,
} from '@/common/base/metric';
import { asMetricName } from '@/common/metrics/promql/metric-labels';
import type { SeriesSelector } from '@/common/metrics/range';
import type { Database, Sql } from '@/server/db/database';
import { ByteMap } from './byte-map';
import { insertSeries, type WrittenSeries, writeSeries } from './write-series';

/** Counts only series with a sample today or yesterday. */
export const SERIES_PER_NODE_MAX = 10_000;

/** The ID placeholder for a rejected series. Database IDs start at 1. */
export const NOT_STORED = 0;

/** Inter-server topic: a node's series were added or removed. */
const TOPIC = 'series';

const DAY_MS = 86_400_000;

/** A series' stored metadata. */
export interface SeriesRecord {
  readonly id: number;
  readonly metric: string;
  readonly labels: Labels;
  readonly path: string;
  readonly unit: Unit;
  readonly kind: MetricKind;
  readonly help: string;
}

/** Series of a node, or of a source. */
export interface WantedSeries {
  readonly nodeId: string;
  readonly descriptions: readonly SeriesDescription[];
}

/** Nodes have mostly the same series, so they share the strings of their keys. */
const sharedKeys = new Map<string, string>();
const SHARED_KEYS_MAX = 20_000;

function shared(key: string): string {
  const known = sharedKeys.get(key);
  if (known !== undefined) return known;
  if (sharedKeys.size === SHARED_KEYS_MAX) sharedKeys.clear();
  sharedKeys.set(key, key);
  return key;
}

/** A node's series IDs and their last known stored metadata. */
class KnownSeries {
  readonly idByKey: Map<string, number>;
  /** @see SampleStore.signs */
  readonly signs = new Map<string, number>();
  /** Created lazily, because agents do not use it. */
  byteSigns: ByteMap | undefined;
  readonly #hashById: Map<number, number>;
  /** When they were read, in days since 1970. */
  readonly day: number;
  /** Set while an unknown series is probably not stored either, as for a node that just joined. */
  isNew = false;

  constructor(day: number, from?: KnownSeries) {
    this.day = day;
    this.idByKey = new Map(from?.idByKey);
    this.#hashById = new Map(from === undefined ? undefined : from.#hashById);
  }

  add(id: number, key: string, description: SeriesDescription): void {
    this.idByKey.set(shared(key), id);
    this.#hashById.set(id, hashOf(description));
  }

  /** Whether the series exists with exactly this description. */
  has(key: string, description: SeriesDescription): boolean {
    const id = this.idByKey.get(key);
    return id !== undefined && this.#hashById.get(id) === hashOf(description);
  }
}

/**
 * Maps series to IDs. It caches only the keys and IDs of active series, for nodes that have
 * announced since startup, so churn costs no memory. A returning series gets its old ID from the
 * database.
 */
export class SeriesIndex {
  readonly #database: Database;
  readonly #clock: Pick<Clock, 'wallMs'>;
  readonly #nodes = new Map<string, KnownSeries>();
  readonly #versions = new Map<string, number>();
  /** Incremented when series changes of any node may have been missed. */
  #versionOfAll = 0;

  constructor(database: Database, clock: Pick<Clock, 'wallMs'>) {
    this.#database = database;
    this.#clock = clock;
  }

  /** Starts following other servers' series changes. */
  follow(): Cancel {
    return this.#database.channel.follow(TOPIC, {
      receive: (nodeId) => this.#change(nodeId),
      missed: () => {
        this.#nodes.clear();
        this.#versionOfAll += 1;
      },
    });
  }

  /** @see SampleStore.resolve */
  async resolve(
    sql: Sql,
    nodeId: string,
    descriptions: readonly SeriesDescription[],
    seriesMax?: number,
  ): Promise<number[]> {
    const [ids = []] = await this.resolveAll(sql, [{ nodeId, descriptions }], seriesMax);
    return ids;
  }

  /** @see SampleStore.resolveAll */
  async resolveAll(
    sql: Sql,
    wanted: readonly WantedSeries[],
    seriesMax = SERIES_PER_NODE_MAX,
  ): Promise<number[][]> {
    const empty = await this.#withoutSeries(
      sql,
      wanted.map(({ nodeId }) => nodeId),
    );
    const nodes: ResolvedNode[] = [];
    for (const one of wanted) {
      nodes.push(lookUp(one, await this.#load(sql, one.nodeId, empty.has(one.nodeId)), seriesMax));
    }
    await this.#insert(sql, nodes);
    return nodes.map(idsOf);
  }

  /** @see SampleStore.signs */
  signs(nodeId: string): Map<string, number> {
    return this.#nodes.get(nodeId)?.signs ?? new Map();
  }

  /** @see SampleStore.byteSigns */
  byteSigns(nodeId: string): ByteMap {
    const known = this.#nodes.get(nodeId);
    if (known === undefined) return new ByteMap();
    known.byteSigns ??= new ByteMap();
    return known.byteSigns;
  }

  /** Series of a node; `selectors` undefined means all of them. */
  async find(nodeId: string, selectors?: readonly SeriesSelector[]): Promise<SeriesRecord[]> {
    const names = selectors?.map(({ metric }) => metric);
    // A PromQL name has no dots and cannot be converted back to the stored name.
    const metrics = names?.every((name) => name.includes('.')) ? names : null;
    const { rows } = await this.#database.query<SeriesRecord>(
      `SELECT id, metric, labels, path, unit, kind, help FROM "Series"
       WHERE "nodeId" = $1 AND ($2::text[] IS NULL OR metric = ANY($2::text[]))
       ORDER BY metric, path, id`,
      [nodeId, metrics],
    );
    if (selectors === undefined) return [...rows];
    return rows.filter((row) => selectors.some((selector) => matches(selector, row)));
  }

  version(nodeId: string): number {
    return this.#versionOfAll + (this.#versions.get(nodeId) ?? 0);
  }

  forget(nodeId: string): void {
    this.#change(nodeId);
    this.#database.channel.publish(TOPIC, nodeId);
  }

  /** In days since 1970. */
  #today(): number {
    return Math.floor(this.#clock.wallMs() / DAY_MS);
  }

  #change(nodeId: string): void {
    this.#nodes.delete(nodeId);
    this.#versions.set(nodeId, (this.#versions.get(nodeId) ?? 0) + 1);
  }

  /** Checks uncached nodes in bulk, to avoid a query for each of a thousand new ones. */
  async #withoutSeries(sql: Sql, nodeIds: readonly string[]): Promise<ReadonlySet<string>> {
    const unknown = nodeIds.filter((id) => !this.#nodes.has(id));
    if (unknown.length < 2) return new Set();
    const { rows } = await sql.query<{ id: string }>(
      `SELECT id FROM unnest($1::text[]) AS n(id)
       WHERE NOT EXISTS (SELECT FROM "Series" WHERE "nodeId" = n.id AND "liveDay" >= $2)`,
      [unknown, this.#today() - 1],
    );
    return new Set(rows.map(({ id }) => id));
  }

  /** Loads a node's series. They are cached only if `sql` sees committed data. */
  async #load(sql: Sql, nodeId: string, isEmpty: boolean): Promise<KnownSeries> {
    const today = this.#today();
    const remembered = this.#nodes.get(nodeId);
    // Reload daily, so that inactive series free their slots and are marked active if they return.
    if (remembered?.day === today) {
      return sql === this.#database ? remembered : new KnownSeries(remembered.day, remembered);
    }
    const known = new KnownSeries(today);
    if (!isEmpty) {
      const { rows } = await sql.query<SeriesRecord & { key: string }>(
        `SELECT id, key, metric, labels, path, unit, kind, help FROM "Series"
         WHERE "nodeId" = $1 AND "liveDay" >= $2`,
        [nodeId, today - 1],
      );
      for (const row of rows) known.add(row.id, row.key, row);
    }
    known.isNew = known.idByKey.size === 0 && sql === this.#database;
    if (sql === this.#database) this.#nodes.set(nodeId, known);
    return known;
  }

  async #insert(sql: Sql, nodes: readonly ResolvedNode[]): Promise<void> {
    const missing = nodes.flatMap(({ nodeId, missing: some }) =>
      Array.from(some, ([key, description]) => ({ nodeId, key, description })),
    );
    if (missing.length === 0) return;
    const known = new Map(nodes.map((node) => [node.nodeId, node.known]));
    const isFresh = ({ nodeId, key }: WrittenSeries) => !known.get(nodeId)?.idByKey.has(key);
    const changed = new Set(missing.filter(isFresh).map(({ nodeId }) => nodeId));
    const isNew = (one: WrittenSeries) => known.get(one.nodeId)?.isNew && isFresh(one);
    const add = ({ nodeId, key, description }: WrittenSeries, id: number) =>
      known.get(nodeId)?.add(id, key, description);
    const today = this.#today();
    const left = missing.every(isNew) ? await insertSeries(sql, missing, today, add) : missing;
    if (left.length > 0) for (const node of known.values()) node.isNew = false;
    await writeSeries(sql, left, today, add);
    const { channel } = this.#database;
    for (const nodeId of changed) {
      this.#versions.set(nodeId, (this.#versions.get(nodeId) ?? 0) + 1);
      if (sql === this.#database) channel.publish(TOPIC, nodeId);
      else await channel.publishWithin(sql, TOPIC, nodeId);
    }
  }
}

/** A node's requested series, and those that are missing or changed. */
interface ResolvedNode {
  readonly nodeId: string;
  readonly known: KnownSeries;
  /** In request order. */
  readonly keys: readonly string[];
  readonly missing: ReadonlyMap<string, SeriesDescription>;
  /** Keys of series over the limit. */
  readonly excess: ReadonlySet<string>;
}

function lookUp(
  { nodeId, descriptions }: WantedSeries,
  known: KnownSeries,
  seriesMax: number,
): ResolvedNode {
  const keys = descriptions.map(seriesKey);
  const missing = new Map<string, SeriesDescription>();
  for (const [index, description] of descriptions.entries()) {
    const key = keys[index] as string;
    if (!known.has(key, description)) missing.set(key, description);
  }
  const excess = cutExcess(missing, known, seriesMax);
  return { nodeId, known, keys, missing, excess };
}

function idsOf({ nodeId, known, keys, excess }: ResolvedNode): number[] {
  return keys.map((key) => {
    const id = excess.has(key) ? NOT_STORED : known.idByKey.get(key);
    if (id === undefined) throw new AppError('NOT_FOUND', `Node ${nodeId} is not enrolled here`);
    return id;
  });
}

/**
 * Removes series over the count or key length limit from `missing`.
 * @returns their keys
 */
function cutExcess(
  missing: Map<string, SeriesDescription>,
  { idByKey }: KnownSeries,
  seriesMax: number,
): ReadonlySet<string> {
  const fresh = [...missing.keys()].filter((key) => !idByKey.has(key));
  const short = fresh.filter((key) => !isKeyTooLong(key));
  const room = Math.max(0, seriesMax - idByKey.size);
  const excess = [...fresh.filter(isKeyTooLong), ...short.slice(room)];
  for (const key of excess) missing.delete(key);
  return new Set(excess);
}

/** FNV-1a of a series' mutable metadata. */
function hashOf({ path, unit, kind, help }: SeriesDescription): number {
  const text = `${path}\n${unit}\n${kind}\n${help}`;
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  }
  return hash;
}

/** A metric is selected by its stored name or its PromQL name. */
function matches({ metric, labels }: SeriesSelector, series: SeriesRecord): boolean {
  return (
    (series.metric === metric ||
      (!metric.includes('.') && asMetricName(series.metric) === metric)) &&
    Object.entries(labels).every(([name, value]) => series.labels[name] === value)
  );
}
