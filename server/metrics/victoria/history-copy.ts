// Copies the embedded store through the queue. Each step commits its rows with its position.
import { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { HistoryCopyStatus } from '@/common/metrics/history-copy';
import { CHUNK_SAMPLES_MAX } from '@/common/metrics/series/chunk-codec';
import type { Samples } from '@/common/metrics/series/samples';
import type { Database, Sql } from '@/server/db/database';
import { jobStateStore } from '@/server/platform/jobs/job-state-store';
import { packRow, packSnapshot, SNAPSHOT } from '../storage/journal-row';
import { HOUR_MS } from '../storage/open-samples';
import { readRollUps } from '../storage/sealed-roll-ups';
import { type DamageReport, readSealed } from '../storage/sealed-samples';
import { findSeriesAfter } from './history-queries';
import { INGEST_DELAY_MS } from './queue-monitor';
import { enqueue, enqueueJournal, measureQueue } from './queue-store';
import { AGGREGATES, type Part } from './series-names';
import { findSettingsProblem, type SettingsProbeDeps } from './settings-probe';

const SERIES_PER_READ = 4;
/** A step ends at either limit, so that it delays live samples by only about a second. */
const SERIES_PER_STEP = 400;
const SAMPLES_PER_STEP = 500_000;
const UNSENT_BYTES_MAX = 2_000_000;

const journalPosition = jobStateStore('sample-journal-copy', z.number());
const position = jobStateStore(
  'sample-history-copy',
  z.object({
    afterId: z.number(),
    copied: z.number(),
    total: z.number(),
    damaged: z.number(),
    doneMs: z.number().optional(),
  }),
);

interface HistoryCopyDeps extends SettingsProbeDeps {
  readonly database: Database;
  readonly log: Log;
  readonly queueBytesMax: number;
}

/** Makes the next copy start over, because the embedded store receives samples again. */
export async function forgetCopy(sql: Sql): Promise<void> {
  await position.clear(sql);
  await journalPosition.clear(sql);
}

/** When the last series was queued. */
export async function findCopiedMs(sql: Sql): Promise<number | undefined> {
  return (await position.find(sql))?.doneMs;
}

/** Queues the embedded store's unsealed samples, backdated so that rules wait for them. */
export async function copyJournal(database: Database): Promise<void> {
  for (let hasMore = true; hasMore;) {
    hasMore = await database.transaction(async (sql) => {
      const afterId = (await journalPosition.find(sql)) ?? 0;
      const last = await enqueueJournal(sql, database.channel.id, afterId, INGEST_DELAY_MS);
      if (last !== null) await journalPosition.save(sql, last);
      return last !== null;
    });
  }
}

/** Queues the sealed samples and rollups of the next few series. */
export async function copyHistoryStep(
  deps: HistoryCopyDeps,
  restart: boolean,
): Promise<HistoryCopyStatus> {
  const { database, clock, log } = deps;
  if (restart) await journalPosition.save(database, 0);
  await copyJournal(database);
  const saved = restart ? undefined : await position.find(database);
  const state = saved ?? {
    afterId: 0,
    copied: 0,
    total: await database.prisma.series.count(),
    damaged: 0,
  };
  const waitingFor = (await findSettingsProblem(deps)) ?? (await findQueueProblem(deps)) ?? null;
  const ids = await findSeriesAfter(database, state.afterId, SERIES_PER_STEP);
  const onDamage: DamageReport = ({ error, ...chunk }) => {
    state.damaged += 1;
    log.error('skipping damaged chunk', { ...chunk, error: messageOf(error) });
  };
  const isLastPage = ids.length < SERIES_PER_STEP;
  const rows = new SnapshotRows();
  while (waitingFor === null && ids.length > 0 && rows.samples < SAMPLES_PER_STEP) {
    const seriesIds = ids.splice(0, SERIES_PER_READ);
    await rows.read(database, seriesIds, Math.ceil(clock.wallMs() / HOUR_MS) + 1, onDamage);
    state.afterId = seriesIds.at(-1) as number;
    state.copied += seriesIds.length;
  }
  const isDone = isLastPage && ids.length === 0;
  if (isDone) state.doneMs ??= clock.wallMs();
  await database.transaction(async (sql) => {
    for (const [part, records] of rows.parts)
      await enqueue(sql, database.channel.id, part, packRow(SNAPSHOT, records));
    await position.save(sql, state);
  });
  return {
    isDone,
    copiedSeries: state.copied,
    totalSeries: Math.max(state.total, state.copied),
    damagedChunks: state.damaged,
    waitingFor,
  };
}

async function findQueueProblem({
  database,
  queueBytesMax,
}: HistoryCopyDeps): Promise<string | undefined> {
  const { sizeBytes, unsentBytes } = await measureQueue(database);
  const isBusy = unsentBytes > UNSENT_BYTES_MAX || sizeBytes > queueBytesMax / 2;
  return isBusy ? 'The sample queue has a backlog.' : undefined;
}

/** Stored history as snapshot records, by part. */
class SnapshotRows {
  readonly parts = new Map<Part, Uint8Array[]>();
  samples = 0;

  async read(
    sql: Sql,
    seriesIds: readonly number[],
    end: number,
    onDamage: DamageReport,
  ): Promise<void> {
    const hours = { seriesIds, first: 0, end };
    for (const [id, samples] of await readSealed(sql, hours, onDamage))
      this.#add('raw', id, samples);
    for (const { seriesId, rollUps } of await readRollUps(sql, hours, onDamage)) {
      const times = rollUps.hours.map((hour) => hour * HOUR_MS);
      for (const part of AGGREGATES) this.#add(part, seriesId, { times, values: rollUps[part] });
    }
  }

  #add(part: Part, id: number, { times, values }: Samples): void {
    const records = this.parts.get(part) ?? [];
    for (let start = 0; start < times.length; start += CHUNK_SAMPLES_MAX) {
      const end = start + CHUNK_SAMPLES_MAX;
      records.push(
        packSnapshot(id, {
          times: times.subarray(start, end),
          values: values.subarray(start, end),
        }),
      );
    }
    this.parts.set(part, records);
    this.samples += times.length;
  }
}
