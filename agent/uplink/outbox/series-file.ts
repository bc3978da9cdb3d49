import { readFileSync } from 'node:fs';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { type Announcement, announcement, REPORT_LIMITS } from '@/common/protocol/report';
import { wire } from '@/common/protocol/wire';
import { DurableFile } from './durable-file';
import { encodeRecord, scanRecords } from './record';

export type AnnouncedSeries = Announcement['series'][number];

/** Maps an epoch's slots to series, so that a later run can send its reports. */
export class SeriesFile {
  readonly #file: DurableFile;

  /** @throws {Error} if the file cannot be created */
  constructor(path: string, clock: Clock, log: Log) {
    this.#file = new DurableFile(path, clock, log);
  }

  /**
   * Writes one record per series and syncs immediately, because samples are useless without their
   * series.
   */
  append(series: readonly AnnouncedSeries[]): void {
    const records = series.map((one) =>
      encodeRecord({ sequence: one.slot, samples: 0, atMs: 0, payload: wire.encode(one) }),
    );
    this.#file.append(Buffer.concat(records), true);
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}

/** An earlier epoch's series, in batches that fit one announcement. */
export function* readSeriesFile(path: string, epoch: string): Generator<Announcement> {
  let series: AnnouncedSeries[] = [];
  for (const { payload } of scanRecords(readFileSync(path)).records) {
    const parsed = announcement.shape.series.element.safeParse(wire.decode(payload));
    if (parsed.success) series.push(parsed.data);
    if (series.length < REPORT_LIMITS.announcedAtOnce) continue;
    yield { epoch, series };
    series = [];
  }
  if (series.length > 0) yield { epoch, series };
}
