import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ReportSink, Sample } from '@/agent/collectors/report-sink';
import { missingBytes, readSpace } from '@/agent/uplink/outbox/disk-floor';
import { scanRecords } from '@/agent/uplink/outbox/record';
import type { Cancel, Clock } from '@/common/base/clock';
import { DAY_MS } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  byHour,
  HOUR_MS,
  type HourRollUp,
  type RollUp,
  rollUp,
} from '@/common/metrics/series/roll-up';
import { mergeSamples, NO_SAMPLES, type Samples } from '@/common/metrics/series/samples';
import { withoutMarkers } from '@/common/metrics/series/stale-marker';
import { frameRecord } from './frame-record';
import { SampleTier } from './sample-tier';
import type { SeriesVisitor } from './seal-journal';
import { SeriesRegistry, type StoredSeries } from './series-registry';

export interface SampleStoreOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly directory: string;
  /** The total size limit. Raw samples may use at most half. */
  readonly bytes: number;
  /** Further series are not stored. Default: 10,000. */
  readonly seriesMax?: number;
}

export interface SampleStoreStatus {
  readonly series: number;
  readonly bytes: number;
  /** Series rejected by the limit. */
  readonly refusedSeries: number;
  /** Samples lost since startup because disk writes failed for too long. */
  readonly lostSamples: number;
  /** The current disk write error; null if there is none. */
  readonly fault: string | null;
}

const SERIES_MAX = 10_000;
const WEEK_MS = 7 * DAY_MS;
const YEAR_MS = 365 * DAY_MS;

/** Samples that a collector tick produces within this window are written together. */
const CLOSE_DELAY_MS = 1_000;
/** The share of the size limit for each open journal, so that the total always fits. */
const JOURNAL_SHARE = 1 / 32;
const WRITTEN_SHARE = 4 * JOURNAL_SHARE;
const JOURNAL_BYTES_MAX = 8 * 2 ** 20;
/** The buffer while disk writes fail: half an hour of 1,000 series. */
const WAITING_BYTES_MAX = 2 * 2 ** 20;

interface Waiting {
  readonly wallMs: number;
  readonly record: Buffer;
}

/**
 * The local sample store: raw samples for a day, and hourly min, max, sum, count and last for a
 * year. Samples older than a second survive `kill -9`.
 */
export class SampleStore {
  readonly #options: SampleStoreOptions;
  readonly #registry: SeriesRegistry;
  readonly #fine: SampleTier;
  readonly #hours: SampleTier;
  #draft = new SampleDraft();
  /** Wall-clock time of the latest run, regardless of its sample timestamps. */
  #tickMs = 0;
  #cancelClose: Cancel | undefined;
  #waiting: Waiting[] = [];
  #writing: Promise<void> | undefined;
  #bytesBefore = Number.POSITIVE_INFINITY;
  #lostSamples = 0;
  #fault: string | null = null;

  /** @throws {Error} when the directory cannot be used */
  constructor(options: SampleStoreOptions) {
    const { clock, directory, log, seriesMax = SERIES_MAX } = options;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.#options = options;
    this.#registry = new SeriesRegistry(join(directory, 'series'), seriesMax, clock.nowMs());
    const journalBytes = Math.min(JOURNAL_BYTES_MAX, options.bytes * JOURNAL_SHARE);
    this.#hours = new SampleTier({
      directory: join(directory, 'hours'),
      fileMs: WEEK_MS,
      keepMs: YEAR_MS,
      journalBytes,
      log,
    });
    this.#fine = new SampleTier({
      directory: join(directory, 'fine'),
      fileMs: HOUR_MS,
      keepMs: DAY_MS,
      journalBytes,
      log,
      onSeal: () => this.#rollUp(),
    });
  }

  /** Wraps a sink so that its samples are also stored. */
  follow(sink: ReportSink): ReportSink {
    return {
      samples: (atMs, samples) => {
        sink.samples(atMs, samples);
        this.take(atMs, samples);
      },
      status: (status) => sink.status(status),
      facts: (collector, facts) => sink.facts(collector, facts),
      event: (event) => sink.event(event),
    };
  }

  take(atMs: number, samples: readonly Sample[]): void {
    const nowMs = this.#options.clock.nowMs();
    this.#tickMs = atMs;
    for (const { series, value, atMs: ownMs = atMs } of samples) {
      if (!Number.isFinite(value) || !(ownMs >= 0 && ownMs < TIME_MS_MAX)) continue;
      const id = this.#registry.numberOf(series, nowMs);
      if (id !== undefined) this.#draft.add(Math.round(ownMs), id, value);
    }
    this.#cancelClose ??= this.#options.clock.after(CLOSE_DELAY_MS, () => void this.flush());
  }

  /** All series with an ID, including inactive ones. */
  series(): StoredSeries[] {
    return this.#registry.all();
  }

  /** Samples with `fromMs <= time < toMs`. Empty series are omitted. */
  async samples(
    ids: Iterable<number>,
    fromMs: number,
    toMs: number,
  ): Promise<Map<number, Samples>> {
    const found = await this.samplesWithMarkers(ids, fromMs, toMs);
    return new Map([...found].map(([id, samples]) => [id, withoutMarkers(samples)]));
  }

  /** The same with stale and NaN markers, for PromQL. */
  async samplesWithMarkers(
    ids: Iterable<number>,
    fromMs: number,
    toMs: number,
  ): Promise<Map<number, Samples>> {
    await this.flush();
    return this.#fine.read(new Set(ids), fromMs, toMs);
  }

  /** Completed hours that start in `fromMs <= time < toMs`, oldest first. */
  async hours(
    ids: readonly number[],
    fromMs: number,
    toMs: number,
  ): Promise<Map<number, HourRollUp[]>> {
    const columns = await this.#hours.read(columnSlots(ids), fromMs, toMs);
    return new Map(ids.map((id) => [id, rollUpsOf(id, columns)]));
  }

  status(): SampleStoreStatus {
    return {
      series: this.#registry.size,
      bytes: this.#fine.bytes + this.#hours.bytes,
      refusedSeries: this.#registry.refusedCount,
      lostSamples: this.#lostSamples,
      fault: this.#fault,
    };
  }

  /** Writes pending samples. Resolves when the write has succeeded or failed. */
  async flush(): Promise<void> {
    this.#cancelClose?.();
    this.#cancelClose = undefined;
    for (const record of this.#draft.records()) {
      this.#waiting.push({ wallMs: this.#tickMs, record });
    }
    this.#draft = new SampleDraft();
    while (this.#writing !== undefined) await this.#writing;
    if (this.#waiting.length === 0) return;
    this.#writing = this.#write().finally(() => {
      this.#writing = undefined;
    });
    await this.#writing;
  }

  async stop(): Promise<void> {
    await this.flush();
    // Close the raw tier first, because its final compression writes roll-ups to the hourly tier.
    await this.#fine.close();
    await this.#hours.close();
  }

  async #write(): Promise<void> {
    try {
      if (!this.#registry.isSaved) await this.#registry.save();
      for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
        this.#fine.append(next.wallMs, next.record);
        this.#waiting.shift();
      }
      if (this.#fault !== null) this.#options.log.info('sample storage recovered');
      this.#fault = null;
    } catch (error) {
      this.#refuse(messageOf(error));
    }
  }

  #refuse(reason: string): void {
    const { log, directory } = this.#options;
    if (this.#fault === null) log.error('failed to store samples', { directory, reason });
    this.#fault = reason;
    let bytes = this.#waiting.reduce((sum, { record }) => sum + record.length, 0);
    while (bytes > WAITING_BYTES_MAX) {
      const { record } = this.#waiting.shift() as Waiting;
      bytes -= record.length;
      this.#lostSamples += scanRecords(record).records[0]?.samples ?? 0;
    }
  }

  /** A roll-up covers all samples of its hour, including those already compressed. */
  #rollUp() {
    const draft = new SampleDraft();
    const visit: SeriesVisitor = async (series) => {
      const before = await this.#compressed(series);
      for (const [id, samples] of series) {
        const earlier = before.get(id);
        addRollUps(draft, id, earlier === undefined ? samples : mergeSamples(earlier, samples));
      }
    };
    const done = () => {
      const wallMs = this.#options.clock.wallMs();
      for (const record of draft.records()) this.#hours.append(wallMs, record);
      this.#makeRoom();
    };
    return { visit, done };
  }

  /** The already compressed samples of the same hours. */
  async #compressed(
    series: readonly (readonly [id: number, Samples])[],
  ): Promise<Map<number, Samples>> {
    const found = new Map<number, Samples>();
    const hours = new Set(series.flatMap(([, { times }]) => hoursOf(times)));
    for (const hour of hours) {
      const [fromMs, toMs] = [hour * HOUR_MS, (hour + 1) * HOUR_MS];
      if (!this.#fine.hasSealed(fromMs, toMs)) continue;
      const ids = new Set(series.map(([id]) => id));
      for (const [id, samples] of await this.#fine.readSealed(ids, fromMs, toMs)) {
        const known = found.get(id);
        found.set(id, known === undefined ? samples : mergeSamples(known, samples));
      }
    }
    return found;
  }

  /** When disk space is low, drops the oldest data instead of growing. */
  #makeRoom(): void {
    const { directory } = this.#options;
    const isShort = missingBytes(readSpace, directory) > 0;
    const usualBytes = this.#options.bytes * (1 - WRITTEN_SHARE);
    const limit = isShort ? Math.min(usualBytes, this.#bytesBefore) : usualBytes;
    while (this.#fine.bytes > limit / 2 && this.#fine.evictOldest());
    while (this.#fine.bytes + this.#hours.bytes > limit && this.#hours.evictOldest());
    this.#bytesBefore = this.#fine.bytes + this.#hours.bytes;
  }
}

/** Later than any valid sample. */
const TIME_MS_MAX = 2 ** 48;

function hoursOf(times: Float64Array): number[] {
  const first = Math.floor((times[0] ?? 0) / HOUR_MS);
  const last = Math.floor((times.at(-1) ?? 0) / HOUR_MS);
  return first === last ? [first] : [...new Set(Array.from(times, hourOf))];
}

function hourOf(timeMs: number): number {
  return Math.floor(timeMs / HOUR_MS);
}

/** Hourly roll-ups are kept as five series each. */
const COLUMNS = ['min', 'max', 'sum', 'count', 'last'] as const satisfies (keyof RollUp)[];

/** The slots that hold the roll-ups of the given series. */
function columnSlots(ids: Iterable<number>): Set<number> {
  return new Set([...ids].flatMap((id) => COLUMNS.map((_, place) => id * COLUMNS.length + place)));
}

/** Adds the roll-ups of sorted, deduplicated samples. */
function addRollUps(draft: SampleDraft, id: number, samples: Samples): void {
  for (const [hour, values] of byHour(withoutMarkers(samples))) {
    const rolled = rollUp(values);
    for (const [place, column] of COLUMNS.entries()) {
      draft.add(hour * HOUR_MS, id * COLUMNS.length + place, rolled[column]);
    }
  }
}

/** A series' roll-ups, oldest first. Partly damaged hours are omitted. */
function rollUpsOf(id: number, columns: ReadonlyMap<number, Samples>): HourRollUp[] {
  const hours = new Map<number, Partial<Record<(typeof COLUMNS)[number], number>>>();
  for (const [place, column] of COLUMNS.entries()) {
    const { times, values } = columns.get(id * COLUMNS.length + place) ?? NO_SAMPLES;
    for (let index = 0; index < times.length; index++) {
      const hour = (times[index] as number) / HOUR_MS;
      const known = hours.get(hour) ?? {};
      known[column] = values[index] as number;
      hours.set(hour, known);
    }
  }
  return [...hours].flatMap(([hour, { min, max, sum, count, last }]) =>
    min === undefined || max === undefined || sum === undefined || !count || last === undefined
      ? []
      : [{ hour, min, max, sum, count, last }],
  );
}

interface Frame {
  readonly slots: number[];
  readonly values: number[];
}

/** Samples waiting for the journal, grouped by timestamp. */
class SampleDraft {
  readonly #frames = new Map<number, Frame>();

  add(atMs: number, slot: number, value: number): void {
    let frame = this.#frames.get(atMs);
    if (frame === undefined) {
      frame = { slots: [], values: [] };
      this.#frames.set(atMs, frame);
    }
    frame.slots.push(slot);
    frame.values.push(value);
  }

  /** Oldest first. */
  records(): Buffer[] {
    return [...this.#frames]
      .sort(([a], [b]) => a - b)
      .map(([atMs, { slots, values }]) => frameRecord(atMs, slots, values));
  }
}
