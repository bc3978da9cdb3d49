import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { RetentionClock } from '@/agent/platform/retention-clock';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { hasErrno } from '@/common/node/atomic-file';
import type { Announcement, Report } from '@/common/protocol/report';
import { EVENT_SECTIONS } from '@/common/protocol/report-sections';
import { enforceBounds } from './bounds';
import { missingBytes, type ReadSpace, readSpace } from './disk-floor';
import { openEarlierSegments } from './earlier-segments';
import { removeEpochDirectory, seriesPath } from './epoch-directory';
import type { Loss } from './loss';
import { LossLedger } from './loss-ledger';
import type { OutboxLimits } from './outbox-limits';
import type { Segment } from './segment';
import { SegmentReader } from './segment-reader';
import { SegmentWriter } from './segment-writer';
import { type AnnouncedSeries, readSeriesFile } from './series-file';
import { recordOf, samplesOf } from './strip';

export interface OutboxOptions {
  readonly directory: string;
  readonly epoch: string;
  readonly limits: OutboxLimits;
  readonly clock: Clock;
  readonly log: Log;
  readonly readSpace?: ReadSpace;
}

export interface OutboxStatus {
  readonly reports: number;
  readonly bytes: number;
  readonly oldestMs: number | null;
  readonly droppedSamples: number;
}

/**
 * Stores unacknowledged reports in segments, with a directory per epoch. Size and age limits drop
 * the oldest samples first and whole reports last, and losses are counted. Below the minimum free
 * space, samples wait in memory. Appending never throws disk errors.
 */
export class Outbox {
  readonly #options: OutboxOptions;
  readonly #segments: Segment[] = [];
  readonly #held = new Set<string>();
  readonly #reader = new SegmentReader();
  readonly #ledger: LossLedger;
  readonly #retention: RetentionClock;
  #writer: SegmentWriter;
  #isShort = false;

  constructor(options: OutboxOptions) {
    this.#options = options;
    this.#makeDirectory();
    this.#retention = new RetentionClock(options.directory, options.clock);
    this.#ledger = new LossLedger(join(options.directory, 'loss.json'), options.log);
    this.#writer = this.#writerOf(options.epoch);
    this.#openEarlier();
    this.#enforce();
  }

  get status(): OutboxStatus {
    const waiting = this.#segments.filter(({ pending }) => pending.size > 0);
    return {
      reports: waiting.reduce((sum, { pending }) => sum + pending.size, 0),
      bytes: waiting.reduce((sum, { bytes }) => sum + bytes, 0),
      oldestMs: waiting[0]?.firstMs ?? null,
      droppedSamples: this.#ledger.samplesTotal,
    };
  }

  /** What was lost since the last `markLossReported`. */
  get unreportedLoss(): Loss | null {
    return this.#ledger.unreported;
  }

  markLossReported(): void {
    this.#ledger.markReported();
  }

  /** @param series the series that first appear in this report */
  append(report: Report, series: readonly AnnouncedSeries[]): void {
    this.#lookAtSpace();
    const isUrgent = EVENT_SECTIONS.some((name) => report[name].length > 0);
    this.#writer.append(recordOf(report), series, { isUrgent, isShort: this.#isShort });
    this.#enforce();
  }

  /** Switches to a new epoch when the previous one is full. */
  async beginEpoch(epoch: string): Promise<void> {
    const former = this.#writer;
    this.#writer = this.#writerOf(epoch);
    await former.close();
    this.#settleAcknowledged();
  }

  /** Records that the server has received these reports. */
  acknowledge(epoch: string, first: number, last: number): void {
    for (const segment of [...this.#segments]) {
      if (segment.epoch !== epoch) continue;
      const removed = segment.pending.remove(first, last);
      if (removed > 0 && segment.pending.size === 0) this.#settle(segment);
    }
  }

  /** Excludes an in-flight report from `oldest` and from stripping. */
  hold({ epoch, sequence }: Report): void {
    this.#held.add(`${epoch} ${sequence}`);
  }

  release({ epoch, sequence }: Report): void {
    this.#held.delete(`${epoch} ${sequence}`);
  }

  /**
   * The oldest pending report that is not held.
   * @throws {Error} if it is temporarily unreadable
   */
  oldest(): Report | undefined {
    for (const segment of [...this.#segments]) {
      const report = this.#oldestOf(segment);
      if (report !== undefined) return report;
    }
    this.#reader.rest();
    return undefined;
  }

  /** Drops a report that the server has permanently rejected. */
  discard(report: Report): void {
    const loss = samplesOf(report) ?? wholeReport(report.atMs, report.atMs, 1);
    this.#ledger.enter(`refused ${report.epoch} ${report.sequence}`, loss);
    this.acknowledge(report.epoch, report.sequence, report.sequence);
  }

  /** Records the unsendable samples of an otherwise delivered report. */
  enterLoss(cause: string, loss: Loss): void {
    this.#ledger.enter(cause, loss);
  }

  /** The stored series of an earlier epoch. */
  *announcements(epoch: string): Generator<Announcement> {
    try {
      yield* readSeriesFile(seriesPath(this.#options.directory, epoch), epoch);
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) throw error;
    }
  }

  /** Resolves when everything is on the disk. Nothing may be appended any more. */
  async close(): Promise<void> {
    await this.#writer.close();
    this.#settleAcknowledged();
  }

  #makeDirectory(): void {
    const { directory, log } = this.#options;
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
    } catch (error) {
      log.error('no outbox directory', { directory, reason: messageOf(error) });
    }
  }

  #writerOf(epoch: string): SegmentWriter {
    return new SegmentWriter({ ...this.#options, epoch, segments: this.#segments });
  }

  /** Loads the segments of earlier runs. */
  #openEarlier(): void {
    const { directory, log } = this.#options;
    const lose = (cause: string, loss: Loss) => this.#ledger.enter(cause, loss);
    for (const segment of openEarlierSegments(directory, this.#writer.epoch, lose, log)) {
      this.#segments.push(segment);
    }
    this.#settleAcknowledged();
  }

  #firstFree(segment: Segment): number | undefined {
    for (const sequence of segment.pending.values()) {
      if (!this.#isHeld(segment, sequence)) return sequence;
    }
    return undefined;
  }

  #isHeld(segment: Segment, sequence: number): boolean {
    return this.#held.has(`${segment.epoch} ${sequence}`);
  }

  #oldestOf(segment: Segment): Report | undefined {
    for (;;) {
      const sequence = this.#firstFree(segment);
      if (sequence === undefined) return undefined;
      const report = this.#reader.read(segment, sequence);
      if (report !== undefined) return report;
      this.#dropMissing(segment, sequence);
    }
  }

  /** Drops this invalid record and any that are missing from the segment. */
  #dropMissing(segment: Segment, sequence: number): void {
    const missing = [...segment.pending.values()].filter(
      (value) => value === sequence || !this.#reader.holds(value),
    );
    const loss = wholeReport(segment.firstMs, segment.lastMs, missing.length);
    this.#ledger.enter(`damaged ${segment.name} ${sequence}`, loss);
    for (const value of missing) this.acknowledge(segment.epoch, value, value);
  }

  #missingBytes(): number {
    const { directory, readSpace: read = readSpace } = this.#options;
    return missingBytes(read, directory);
  }

  #lookAtSpace(): void {
    const bytes = this.#missingBytes();
    const isShort = bytes > 0;
    if (isShort === this.#isShort) return;
    this.#isShort = isShort;
    const { log, directory } = this.#options;
    if (isShort) {
      log.warn('disk nearly full, dropping the oldest samples', {
        directory,
        missingBytes: bytes,
      });
    } else log.info('disk space recovered', { directory });
  }

  #enforce(): void {
    enforceBounds(this.#segments, {
      missingBytes: () => this.#missingBytes(),
      limits: this.#options.limits,
      retentionMs: this.#retention.read(this.#segments.at(-1)?.lastMs),
      isHeld: (segment, sequence) => this.#isHeld(segment, sequence),
      seal: (segment) => this.#writer.seal(segment),
      lose: (cause, loss) => this.#ledger.enter(cause, loss),
      settle: (segment) => this.#settle(segment),
      log: this.#options.log,
    });
  }

  /** Cleans up a segment with nothing left to send. */
  #settle(segment: Segment): void {
    if (this.#writer.reuse(segment)) return;
    const at = this.#segments.indexOf(segment);
    if (at >= 0) this.#segments.splice(at, 1);
    this.#removeBeside(segment);
    this.#forgetEpochIfDone(segment.epoch);
  }

  #settleAcknowledged(): void {
    for (const segment of [...this.#segments]) {
      if (segment.pending.size === 0) this.#settle(segment);
    }
  }

  #removeBeside(segment: Segment): void {
    segment.remove().catch((error: unknown) => {
      this.#options.log.warn('failed to remove segment', { reason: messageOf(error) });
    });
  }

  #forgetEpochIfDone(epoch: string): void {
    if (epoch === this.#writer.epoch) return;
    if (this.#segments.some((segment) => segment.epoch === epoch)) return;
    try {
      removeEpochDirectory(this.#options.directory, epoch);
    } catch (error) {
      this.#options.log.warn('failed to remove epoch', { epoch, reason: messageOf(error) });
    }
  }
}

function wholeReport(fromMs: number, toMs: number, reports: number): Loss {
  return { samples: 0, reports, fromMs, toMs };
}
