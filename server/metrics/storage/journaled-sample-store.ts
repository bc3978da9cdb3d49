import { setImmediate as breathe } from 'node:timers/promises';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Range, RangeQuery, SeriesRow } from '@/common/metrics/range';
import type { RollUps } from '@/common/metrics/series/week-roll-ups';
import type { Database, Sql } from '@/server/db/database';
import { type Claim, HELD } from '@/server/platform/jobs/claims';
import { IndexedStore } from './indexed-store';
import { JournalFollower } from './journal-follower';
import { packRow, packSnapshot, SNAPSHOT } from './journal-row';
import { withLastSamples } from './last-samples';
import { migrateLegacyHours } from './migrate-legacy-hours';
import { HOUR_MS, type OpenSamples } from './open-samples';
import { RangeReader } from './range-reader';
import { ReactivatedSeries } from './reactivated-series';
import { DEFAULT_RETENTION } from './retention';
import { SampleExpiry } from './sample-expiry';
import { SampleJournal } from './sample-journal';
import { SampleMemory } from './sample-memory';
import type {
  EmbeddedSampleStore,
  PreparedAppend,
  SampleStoreDeps,
  SampleStoreStats,
  SeriesFrame,
} from './sample-store';
import { type SealCounts, sealBefore } from './seal';
import { releaseSealed } from './sealed-elsewhere';
import type { DamageReport } from './sealed-samples';

/** An hour is sealed this long after its end, so that most late samples still find it open. */
const SEAL_GRACE_MS = 120_000;

/** Above this, the current hour is sealed early and merged with its remainder later. */
const OPEN_BYTES_MAX = 512_000_000;

/**
 * Stores samples in three tiers: a journal row per commit, open chunks in memory, and sealed
 * chunks with hourly roll-ups.
 *
 * - **Ingest** writes one journal row and, once that is committed, appends to the open chunks.
 * - **Seal** writes the open chunks of past hours as one row per series group and hour. It merges
 *   with already sealed data, so it is idempotent.
 * - **Checkpoint** writes a compressed snapshot of all open samples to the journal, and deletes the
 *   rows whose samples are in it or sealed; see `SampleJournal.replace`.
 * - **Start** reads the snapshot, then the rows after it, into the open chunks.
 *
 * A crash before a journal commit loses only unacknowledged samples; after it, `open` replays the
 * row. A crash between seal and checkpoint reopens sealed samples, which reads and the next seal
 * merge by timestamp. For equal timestamps, the last sample to arrive wins.
 *
 * Servers on one database share the journal and chunks. Each keeps all open samples in memory to
 * serve queries for all nodes, applying other servers' rows as they are announced (see
 * `JournalFollower`). The claim holder loads all rows before it seals and checkpoints. The others
 * release a sample once they find it sealed.
 */
export class JournaledSampleStore extends IndexedStore implements EmbeddedSampleStore {
  readonly #database: Database;
  readonly #clock: Clock;
  readonly #expiry: SampleExpiry;
  readonly #woken = new ReactivatedSeries();
  readonly #memory = new SampleMemory((seriesId) => {
    if (this.#claim.isHeld) this.#woken.add(seriesId);
  });
  readonly #open = this.#memory.open;
  readonly #journal: SampleJournal;
  readonly #reader: RangeReader;
  readonly #follower: JournalFollower;
  readonly #claim: Claim;
  readonly #onForeignFrame: (frame: SeriesFrame) => void;
  #unfollowSeries: Cancel = () => undefined;
  readonly #sealed: SealCounts = { chunks: 0, samples: 0, sizeBytes: 0, left: 0 };
  readonly #openBytesMax: number;
  readonly #damage: ReturnType<typeof createCorruptionLog>;
  #appendedSamples = 0;
  /** The tail of the queue that serialises seal, checkpoint and expire. */
  #maintenance: Promise<void> = Promise.resolve();

  constructor({ database, clock, log, ...options }: SampleStoreDeps) {
    super({ database, clock, ...options });
    const { retention = DEFAULT_RETENTION, openBytesMax = OPEN_BYTES_MAX } = options;
    this.#database = database;
    this.#clock = clock;
    this.#damage = createCorruptionLog(log);
    this.#expiry = new SampleExpiry({ database, clock, retention });
    this.#openBytesMax = openBytesMax;
    this.#claim = options.claim ?? HELD;
    this.#onForeignFrame = options.onForeignFrame ?? (() => undefined);
    this.#journal = new SampleJournal({
      database,
      clock,
      log,
      claim: this.#claim,
      visitor: {
        frame: (frame) => {
          if (this.#memory.readBack(frame)) this.#onForeignFrame(frame);
        },
        snapshot: (seriesId, samples) => this.#memory.restore(seriesId, samples),
      },
    });
    this.#follower = new JournalFollower({
      database,
      journal: this.#journal,
      clock,
      log,
      rebuild: () => this.#rebuild(),
      exclusive: (work) => this.#exclusive(work),
      releaseSealed: (hour) =>
        releaseSealed(hour ?? this.#dueHour(), {
          open: this.#open,
          database,
          onDamage: this.#damage.report,
        }),
    });
    this.#reader = new RangeReader({
      database,
      index: this.index,
      open: this.#open,
      cache: this.#memory.sealed,
      onDamage: this.#damage.report,
    });
  }

  async open(): Promise<void> {
    this.#unfollowSeries = this.index.follow();
    this.#follower.start();
    await this.#exclusive(() => this.#rebuild());
    await this.#expiry.open();
    // Another server may have replaced rows between two pages of what was just read.
    if (this.#database.channel.isShared) await this.#follower.check();
  }

  async close(): Promise<void> {
    this.#unfollowSeries();
    await this.#follower.stop();
    await this.#maintenance;
  }

  catchUp(): Promise<void> {
    return this.#follower.check();
  }

  journal(sql: Sql, ...appends: readonly PreparedAppend[]): Promise<void> {
    return this.#journal.write(sql, appends);
  }

  apply(...appends: readonly PreparedAppend[]): void {
    for (const append of appends) {
      if (append.samples === 0) continue;
      this.#journal.markApplied(append);
      for (const frame of append.frames) this.#append(frame);
      this.#appendedSamples += append.samples;
    }
  }

  samples(seriesIds: readonly number[], fromMs: number, toMs: number) {
    return this.#reader.samples(seriesIds, fromMs, toMs);
  }

  each(seriesIds: readonly number[], fromMs: number, toMs: number) {
    return this.#reader.each(seriesIds, fromMs, toMs);
  }

  range(query: RangeQuery): Promise<Range> {
    return this.#reader.read(query, this.beginMs());
  }

  async rows(nodeId: string): Promise<SeriesRow[]> {
    const found = await this.index.find(nodeId);
    const nowMs = this.#clock.wallMs();
    const moments = { nowMs, fineFromMs: this.beginMs() };
    return withLastSamples(this.#database, this.#open, found, moments);
  }

  rollUps(
    seriesIds: readonly number[],
    first: number,
    end: number,
  ): Promise<ReadonlyMap<number, RollUps>> {
    return this.#reader.rollUps(seriesIds, first, end);
  }

  beginMs(): number {
    return this.#expiry.beginMs();
  }

  last(seriesId: number): { readonly atMs: number; readonly value: number } | undefined {
    return this.#open.last(seriesId);
  }

  seal(signal?: AbortSignal): Promise<void> {
    return this.#exclusive(async () => {
      const back = await this.#woken.mark(this.#database, this.#open, this.#clock.wallMs());
      for (const nodeId of back) this.forget(nodeId);
      const isPressed = this.#open.capacityBytes > this.#openBytesMax;
      const hour = isPressed ? Number.POSITIVE_INFINITY : this.#dueHour();
      const chunks = await sealBefore(hour, {
        open: this.#open,
        database: this.#database,
        claim: this.#claim,
        counts: this.#sealed,
        onDamage: this.#damage.report,
        signal,
      });
      if (chunks > 0) this.#follower.publishSealed(hour);
      await migrateLegacyHours(this.#database, this.#claim, this.#damage.report);
    });
  }

  checkpoint(signal?: AbortSignal): Promise<void> {
    return this.#exclusive(async () => {
      await this.#journal.adopt();
      // Rows applied from here on may be in the snapshot too; replaying them over it is harmless.
      const ids = this.#journal.appliedIds();
      await this.#journal.replace(ids, packOpen(this.#open), signal);
    });
  }

  expire(nowMs = this.#clock.wallMs()): Promise<void> {
    return this.#exclusive(async () => {
      const bereft = await this.#expiry.expire(nowMs);
      this.#memory.sealed.clear();
      for (const nodeId of bereft) this.index.forget(nodeId);
    });
  }

  stats(): SampleStoreStats {
    const { refused, clamped } = this.intake.counts;
    return {
      openSeries: this.#open.seriesCount,
      openSamples: this.#open.sampleCount,
      openBytes: this.#open.capacityBytes,
      journalRows: this.#journal.rowCount,
      journalBytes: this.#journal.sizeBytes,
      appendedSamples: this.#appendedSamples,
      sealedChunks: this.#sealed.chunks,
      sealedSamples: this.#sealed.samples,
      sealedBytes: this.#sealed.sizeBytes,
      refused: { ...refused, 'too-many': refused['too-many'] + this.#sealed.left },
      clamped,
      damagedRows: this.#journal.damagedRows,
      damagedChunks: this.#damage.count(),
    };
  }

  /** Earlier hours have ended, including their grace period for late samples. */
  #dueHour(): number {
    return Math.floor((this.#clock.wallMs() - SEAL_GRACE_MS) / HOUR_MS);
  }

  async #rebuild(): Promise<void> {
    this.#journal.forgetAll();
    await this.#memory.renew(() => this.#journal.replay());
  }

  #append(frame: SeriesFrame): void {
    const refused = this.#memory.append(frame);
    if (refused > 0) this.intake.refuse('too-many', refused);
  }

  #exclusive(work: () => Promise<void>): Promise<void> {
    const done = this.#maintenance.then(work);
    this.#maintenance = done.catch(() => {});
    return done;
  }
}

/** Logs each damaged chunk once, although pages read it repeatedly. */
function createCorruptionLog(log: Log): { report: DamageReport; count(): number } {
  const announced = new Set<string>();
  return {
    report({ seriesId, startMs, error }) {
      const chunk = `${seriesId}/${startMs}`;
      if (announced.has(chunk)) return;
      announced.add(chunk);
      log.error('skipping damaged chunk', { seriesId, startMs, error: messageOf(error) });
    },
    count: () => announced.size,
  };
}

/** A snapshot is cut into rows of about this size. */
const ROW_BYTES = 500_000;

/**
 * Samples packed per event loop turn, about 1 ms of work that delays each pending statement. A
 * chunk's overhead equals 100 samples.
 */
const SAMPLES_AT_ONCE = 4_000;
const CHUNK_SAMPLES = 100;

/** Lazily compresses all open samples into snapshot rows. */
async function* packOpen(open: OpenSamples): AsyncGenerator<Uint8Array> {
  const records: Uint8Array[] = [];
  let sizeBytes = 0;
  let packed = 0;
  for (const chunk of open.chunks()) {
    const record = packSnapshot(chunk.seriesId, open.borrow([chunk]));
    records.push(record);
    sizeBytes += record.length;
    if (sizeBytes >= ROW_BYTES) {
      yield packRow(SNAPSHOT, records.splice(0));
      sizeBytes = 0;
    }
    packed += CHUNK_SAMPLES + chunk.count;
    if (packed < SAMPLES_AT_ONCE) continue;
    packed = 0;
    await breathe();
  }
  if (records.length > 0) yield packRow(SNAPSHOT, records);
}
