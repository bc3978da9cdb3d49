import type { ExternalStoreHealth } from '@/common/admin/server-health';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { SeriesDescription } from '@/common/base/metric';
import type { HistoryCopyStatus } from '@/common/metrics/history-copy';
import type { Range, RangeQuery, SeriesRow, SeriesSelector } from '@/common/metrics/range';
import type { Samples } from '@/common/metrics/series/samples';
import type { RollUps } from '@/common/metrics/series/week-roll-ups';
import type { Database, Sql } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { ByteMap } from './byte-map';
import { JournaledSampleStore } from './journaled-sample-store';
import type { Retention } from './retention';
import type { WantedSeries } from './series-index';

export interface SampleStoreDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly retention?: Retention;
  /** Memory for open samples before a running hour is sealed early. Default: 512 MB. */
  readonly openBytesMax?: number;
  /** Elects the server that seals and checkpoints a shared database. Held by default. */
  readonly claim?: Claim;
  /** Receives other servers' frames once they are readable here. */
  readonly onForeignFrame?: (frame: SeriesFrame) => void;
}

export function createSampleStore(deps: SampleStoreDeps): EmbeddedSampleStore {
  return new JournaledSampleStore(deps);
}

/** Samples with one timestamp: `values[i]` belongs to `seriesIds[i]`. */
export interface SeriesFrame {
  /** Wall clock of the node, in milliseconds. */
  readonly atMs: number;
  readonly seriesIds: Uint32Array;
  readonly values: Float64Array;
}

/**
 * Opaque, validated and encoded frames: created by `prepare`, written by `journal` and consumed by
 * `apply`.
 */
export interface PreparedAppend {
  /** The number of accepted samples. */
  readonly samples: number;
  /** Rejected samples by reason. */
  readonly refused: Readonly<Record<RejectionReason, number>>;
  readonly frames: readonly SeriesFrame[];
  /** The packed frames, a part of a journal row. */
  readonly bytes: Uint8Array;
}

/** Reasons for rejecting samples. */
const REFUSALS = ['not-finite', 'too-old', 'too-many', 'bad-time'] as const;

export type RejectionReason = (typeof REFUSALS)[number];

export interface SampleStoreStats {
  /** Series with samples in memory. */
  readonly openSeries: number;
  readonly openSamples: number;
  /** Memory that the open samples hold. */
  readonly openBytes: number;
  readonly journalRows: number;
  readonly journalBytes: number;
  /** Since the start of the server. */
  readonly appendedSamples: number;
  readonly sealedChunks: number;
  readonly sealedSamples: number;
  readonly sealedBytes: number;
  readonly refused: Readonly<Record<RejectionReason, number>>;
  /** Future samples, stored with the server's time. */
  readonly clamped: number;
  /** Journal rows that could not be read back. */
  readonly damagedRows: number;
  /** Sealed chunks that could not be read back. */
  readonly damagedChunks: number;
  readonly external?: ExternalStoreHealth;
}

/**
 * Stores samples. Ingest has three steps, so that samples commit atomically with the rest of their
 * report:
 *
 *     const append = store.prepare(frames);
 *     await database.transaction(async (sql) => { …; await store.journal(sql, append); });
 *     store.apply(append);                          // synchronous, right after the commit
 *
 * A process that dies between commit and `apply` finds the samples in the journal at its next start.
 */
export interface SampleStore {
  /** Replays the journal. Call once, before any other method. */
  open(): Promise<void>;

  /** Stops following other servers and waits for pending work. */
  close(): Promise<void>;

  /**
   * Returns series IDs in the order of `descriptions`, creating unknown series and updating units
   * and help. Prefer the database to a transaction: IDs from a transaction cannot be cached, since
   * it may roll back. Series beyond `SERIES_PER_NODE_MAX` active ones, or with an oversized key,
   * get `NOT_STORED` without affecting the others.
   * @param nodeId a node or source ID
   * @param seriesMax a higher limit for a source
   */
  resolve(
    sql: Sql,
    nodeId: string,
    descriptions: readonly SeriesDescription[],
    seriesMax?: number,
  ): Promise<number[]>;

  /** Like `resolve` for several distinct nodes or sources, with batched writes. */
  resolveAll(sql: Sql, wanted: readonly WantedSeries[], seriesMax?: number): Promise<number[][]>;

  /** A cache of IDs by sender-defined key, cleared when IDs may change. */
  signs(nodeId: string): Map<string, number>;

  /** Like `signs`, with byte keys. */
  byteSigns(nodeId: string): ByteMap;

  /**
   * Checks and packs frames of one or of several reports. Values that are not finite and samples
   * older than the retention are left out and counted; times more than ten minutes ahead of the
   * server are set to the server's time and counted, so that a node with a wrong clock stays visible.
   */
  prepare(frames: readonly SeriesFrame[]): PreparedAppend;

  /** Writes one journal row for all of `appends`; nothing when they hold no sample. */
  journal(sql: Sql, ...appends: readonly PreparedAppend[]): Promise<void>;

  /** Makes committed samples readable. Each append once, and only after its commit. */
  apply(...appends: readonly PreparedAppend[]): void;

  /**
   * Buckets aligned to multiples of their width, from fine samples or hourly roll-ups.
   * @throws {AppError} INVALID when more than `seriesPerQueryMax` series are selected.
   */
  range(query: RangeQuery): Promise<Range>;

  /** Raw samples in [fromMs, toMs) by series, including empty series. */
  samples(
    seriesIds: readonly number[],
    fromMs: number,
    toMs: number,
  ): Promise<ReadonlyMap<number, Samples>>;

  /**
   * Like `samples`, but includes stale and NaN markers and possibly samples outside the range.
   * Yields one series at a time in ID order, each valid until the next, to bound memory use.
   */
  each(seriesIds: readonly number[], fromMs: number, toMs: number): Promise<Iterable<Samples>>;

  /** Hourly rollups by series, for the hours [`first`, `end`) since the epoch. */
  rollUps(
    seriesIds: readonly number[],
    first: number,
    end: number,
  ): Promise<ReadonlyMap<number, RollUps>>;

  /** The start of raw samples. Older data has only hourly roll-ups. */
  beginMs(): number;

  /** Every series of a node with its last sample, by metric and path. */
  rows(nodeId: string): Promise<SeriesRow[]>;

  /** Ids of the series that any of the selectors names; empty labels select every series of a metric. */
  lookup(nodeId: string, selectors: readonly SeriesSelector[]): Promise<number[]>;

  /** Increases when a node gets new series, which invalidates earlier `lookup` results. */
  seriesVersion(nodeId: string): number;

  /**
   * Evicts a deleted node's IDs on all servers. Its open samples are dropped at the next `seal`.
   * Call it after the commit.
   */
  forget(nodeId: string): void;

  /** Deletes expired data and that of removed nodes, in bounded batches. */
  expire(nowMs?: number): Promise<void>;

  stats(): SampleStoreStats;
}

/** Keeps recent samples in memory and older ones in the database. */
export interface EmbeddedSampleStore extends SampleStore {
  /** Loads other servers' commits without waiting for their announcements. */
  catchUp(): Promise<void>;

  /** The last sample of a series, if one was applied since the start. */
  last(seriesId: number): { readonly atMs: number; readonly value: number } | undefined;

  /**
   * Writes completed hours as chunks and roll-ups, or all hours under memory pressure.
   * @param signal aborts between steps with its reason, without data loss
   * @throws {AppError} BUSY if another server holds the claim
   */
  seal(signal?: AbortSignal): Promise<void>;

  /** Replaces the journal with the compressed open samples. Aborts and fails like `seal`. */
  checkpoint(signal?: AbortSignal): Promise<void>;
}

/** A store in another process, where samples are not readable as soon as they are applied. */
export interface ExternalStore extends Pick<SampleStore, 'rollUps'> {
  /** How long a sample normally takes at most to become readable. */
  readonly delayMs: number;

  /** Whether all samples that any server committed before `delayMs` ago are readable now. */
  isComplete(): Promise<boolean>;

  /** Copies the next part of the embedded store's history. */
  copyHistory(restart: boolean): Promise<HistoryCopyStatus>;

  /** User-facing messages. */
  problems(): string[];
}
