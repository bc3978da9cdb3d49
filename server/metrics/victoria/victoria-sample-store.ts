import { AppError, messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { HistoryCopyStatus } from '@/common/metrics/history-copy';
import type { Range, RangeQuery, SeriesRow } from '@/common/metrics/range';
import { mergeSamples, NO_SAMPLES, type Samples, within } from '@/common/metrics/series/samples';
import { withoutMarkers } from '@/common/metrics/series/stale-marker';
import type { RollUps } from '@/common/metrics/series/week-roll-ups';
import type { Sql } from '@/server/db/database';
import { HELD } from '@/server/platform/jobs/claims';
import { RULE_SOURCE } from '../prometheus/rule-source';
import { Buckets, type Grid } from '../storage/buckets';
import { IndexedStore } from '../storage/indexed-store';
import { FRAMES, packRow } from '../storage/journal-row';
import { HOUR_MS } from '../storage/open-samples';
import { readRange } from '../storage/range-reader';
import { DEFAULT_RETENTION, type Retention } from '../storage/retention';
import { SampleExpiry } from '../storage/sample-expiry';
import type {
  ExternalStore,
  PreparedAppend,
  SampleStore,
  SampleStoreDeps,
  SampleStoreStats,
} from '../storage/sample-store';
import type { SeriesRecord } from '../storage/series-index';
import { copyHistoryStep, copyJournal } from './history-copy';
import { INGEST_DELAY_MS, QueueMonitor } from './queue-monitor';
import { QueueSender } from './queue-sender';
import { enqueue } from './queue-store';
import { RuleOutputs } from './rule-outputs';
import { WrittenNames } from './series-names';
import { UncopiedHistory } from './uncopied-history';
import { VictoriaClient } from './victoria-client';
import type { VictoriaConfig } from './victoria-config';
import { VictoriaReader } from './victoria-reader';

const SEND_MS = 500;
const CHECK_MS = 5_000;

type VictoriaStoreDeps = Pick<
  SampleStoreDeps,
  'database' | 'clock' | 'log' | 'retention' | 'claim'
>;

interface SharedDeps extends Required<VictoriaStoreDeps> {
  readonly client: VictoriaClient;
  readonly queueBytesMax: number;
  readonly retentionMs: number;
}

/**
 * Stores samples in VictoriaMetrics and series in the database. Samples commit to a queue table
 * with the rest of their report, so ingest neither waits for VictoriaMetrics nor depends on the
 * server that received them.
 */
export class VictoriaSampleStore extends IndexedStore implements SampleStore, ExternalStore {
  readonly delayMs = INGEST_DELAY_MS;
  readonly #deps: SharedDeps;
  readonly #reader: VictoriaReader;
  readonly #uncopied: UncopiedHistory;
  readonly #expiry: SampleExpiry;
  readonly #sender: QueueSender;
  readonly #monitor: QueueMonitor;
  readonly #ruleOutputs = new RuleOutputs();
  readonly #closing = new AbortController();
  #stops: (() => unknown)[] = [];
  #sending: Promise<void> = Promise.resolve();
  #appendedSamples = 0;

  constructor(config: VictoriaConfig, deps: VictoriaStoreDeps) {
    super(deps);
    const { database, clock, retention = DEFAULT_RETENTION, claim = HELD } = deps;
    this.#deps = {
      ...deps,
      retention,
      claim,
      client: new VictoriaClient(config),
      queueBytesMax: config.queueBytesMax,
      retentionMs: longestMs(retention),
    };
    const names = new WrittenNames(database, clock, (nodeId) => this.forget(nodeId));
    this.#reader = new VictoriaReader(this.#deps);
    this.#uncopied = new UncopiedHistory(database, clock);
    this.#expiry = new SampleExpiry(this.#deps);
    this.#sender = new QueueSender({ ...this.#deps, names });
    this.#monitor = new QueueMonitor({ ...this.#deps, sender: this.#sender });
  }

  /** Succeeds even if VictoriaMetrics is down. */
  async open(): Promise<void> {
    const { database, clock } = this.#deps;
    await copyJournal(database);
    await this.#expiry.open();
    await this.#uncopied.refresh();
    const sender = new Job({ clock, pauseMs: SEND_MS, run: () => this.send() }).start();
    const checker = new Job({ clock, pauseMs: CHECK_MS, run: () => this.check() }).start();
    this.#stops = [this.index.follow(), () => sender.stop(), () => checker.stop()];
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#deps.client.close();
    await Promise.all(this.#stops.map((stop) => stop()));
  }

  /** Sends the queued samples. Never rejects. */
  send(): Promise<void> {
    this.#sending = this.#sending.then(() => this.#sender.drain());
    return this.#sending;
  }

  /** Confirms sent samples and updates the status. Never rejects. */
  async check(): Promise<void> {
    try {
      await this.#monitor.check(this.#closing.signal);
      await this.#uncopied.refresh();
    } catch (error) {
      this.#deps.log.warn('failed to check the sample queue', { reason: messageOf(error) });
    }
  }

  isComplete(): Promise<boolean> {
    return this.#monitor.isComplete();
  }

  problems(): string[] {
    return this.#monitor.problems();
  }

  async copyHistory(restart: boolean): Promise<HistoryCopyStatus> {
    const status = await copyHistoryStep(this.#deps, restart);
    await this.send();
    if (this.#sender.failure !== undefined) throw new AppError('UNREACHABLE', this.#sender.failure);
    return status;
  }

  override async resolve(...wanted: Parameters<SampleStore['resolve']>): Promise<number[]> {
    const [, nodeId] = wanted;
    const ids = await super.resolve(...wanted);
    if (nodeId === RULE_SOURCE.id) this.#ruleOutputs.track(ids);
    return ids;
  }

  async journal(sql: Sql, ...appends: readonly PreparedAppend[]): Promise<void> {
    const records = appends.filter(({ samples }) => samples > 0).map(({ bytes }) => bytes);
    if (records.length === 0) return;
    await enqueue(sql, this.#deps.database.channel.id, 'raw', packRow(FRAMES, records));
  }

  apply(...appends: readonly PreparedAppend[]): void {
    const nowMs = this.#deps.clock.nowMs();
    for (const { samples, frames } of appends) {
      this.#appendedSamples += samples;
      for (const frame of frames) this.#ruleOutputs.add(frame, nowMs);
    }
  }

  async each(seriesIds: readonly number[], fromMs: number, toMs: number): Promise<Samples[]> {
    const found = await this.#reader.raw(seriesIds, fromMs, toMs);
    await this.#uncopied.addSamples(found, fromMs, toMs);
    return seriesIds.map((id) =>
      mergeSamples(
        found.get(id) ?? NO_SAMPLES,
        within(this.#ruleOutputs.samples(id), fromMs, toMs),
      ),
    );
  }

  async samples(
    seriesIds: readonly number[],
    fromMs: number,
    toMs: number,
  ): Promise<Map<number, Samples>> {
    const found = await this.each(seriesIds, fromMs, toMs);
    return new Map(seriesIds.map((id, place) => [id, withoutMarkers(found[place] as Samples)]));
  }

  async rollUps(
    seriesIds: readonly number[],
    first: number,
    end: number,
  ): Promise<Map<number, RollUps>> {
    const found = await this.#reader.rollUps(seriesIds, first, end);
    await this.#uncopied.addRollUps(found, first, end);
    return found;
  }

  async range(query: RangeQuery): Promise<Range> {
    const found = await this.index.find(query.nodeId, query.select);
    return readRange(found, query, this.beginMs(), (...part) => this.#buckets(...part));
  }

  async rows(nodeId: string): Promise<SeriesRow[]> {
    const series = await this.index.find(nodeId);
    const last = await this.#reader.last(series.map(({ id }) => id));
    return series.map(({ id, ...record }) => ({
      seriesId: id,
      ...record,
      lastMs: null,
      lastValue: null,
      ...last.get(id),
    }));
  }

  beginMs(): number {
    return this.#expiry.beginMs();
  }

  /** Expires series and what the embedded store left. VictoriaMetrics applies its own retention. */
  async expire(nowMs = this.#deps.clock.wallMs()): Promise<void> {
    for (const nodeId of await this.#expiry.expire(nowMs)) this.forget(nodeId);
  }

  stats(): SampleStoreStats {
    const { size, outage } = this.#monitor;
    const { refused, clamped } = this.intake.counts;
    return {
      openSeries: 0,
      openSamples: 0,
      openBytes: 0,
      sealedChunks: 0,
      sealedSamples: 0,
      sealedBytes: 0,
      damagedChunks: 0,
      journalRows: size.rows,
      journalBytes: size.sizeBytes,
      appendedSamples: this.#appendedSamples,
      refused: { ...refused },
      clamped,
      damagedRows: this.#sender.damagedRows,
      external: { name: 'VictoriaMetrics', outage: outage ?? null },
    };
  }

  async #buckets(
    series: readonly SeriesRecord[],
    grid: Grid,
    isRolledUp: boolean,
  ): Promise<Buckets[]> {
    const ids = series.map(({ id }) => id);
    const toMs = grid.firstMs + grid.stepMs * grid.buckets;
    const found = isRolledUp
      ? await this.rollUps(ids, grid.firstMs / HOUR_MS, toMs / HOUR_MS)
      : await this.samples(ids, grid.firstMs, toMs);
    return [...found.values()].map((data) => {
      const buckets = new Buckets(grid);
      if ('hours' in data) buckets.addRollUps(data);
      else buckets.addSamples(data);
      return buckets;
    });
  }
}

function longestMs({ samples, rollUps }: Retention): number {
  return Math.max(samples.ageMsMax, rollUps.ageMsMax);
}
