import { AppError } from '@/common/base/errors';
import type { TakenSamples } from '@/common/metrics/sent-samples';
import { toStoredValue } from '@/common/metrics/series/stale-marker';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { noReceivedCounts } from '../storage/received-counts';
import { addRejectionCounts } from '../storage/sample-intake';
import type { SampleStore, SeriesFrame } from '../storage/sample-store';
import { NOT_STORED } from '../storage/series-index';
import { saveSource } from '../storage/source-store';
import { droppedOf, type IdentifyDeps, identifySeries } from './identify-series';
import type { SeriesBatch } from './series-batch';

/** Maximum requests queued for the database. Further senders must retry. */
const WAITING_MAX = 64;

export interface SampleReceiverDeps {
  readonly database: Database;
  readonly store: IdentifyDeps['store'] & Pick<SampleStore, 'prepare' | 'journal' | 'apply'>;
}

interface SampleSource {
  readonly id: string;
  readonly name: string;
}

export type SampleReceiver = ReturnType<typeof createSampleReceiver>;

/** Ingests samples from external senders, each under its token's name. */
export function createSampleReceiver({ database, store }: SampleReceiverDeps) {
  const names = new Map<string, string>();
  const counts = noReceivedCounts();
  let waiting = 0;

  async function write(batch: SeriesBatch, source: string): Promise<TakenSamples> {
    const { ids, misnamed, problems } = await identifySeries(batch, source, { database, store });
    const append = store.prepare(framesOf(batch, ids));
    await database.transaction((sql) => store.journal(sql, append));
    store.apply(append);
    counts.samples += append.samples;
    addRejectionCounts(counts.refused, {
      ...append.refused,
      'bad-name': countOf(batch, misnamed),
      'too-many-series': countOf(batch, droppedOf(ids)) - countOf(batch, misnamed),
    });
    return { samples: append.samples, problem: [...problems].join(', and ') };
  }

  /**
   * Stores samples durably. For equal timestamps the later sample wins. Samples older than the
   * retention are dropped.
   * @throws {AppError} INVALID for a series without a name; BUSY while nothing can be written
   */
  async function takeFrom(source: SampleSource, batch: SeriesBatch): Promise<TakenSamples> {
    if (database.health().full) {
      throw new AppError('BUSY', 'The server’s disk is full; try again later.');
    }
    if (waiting >= WAITING_MAX) {
      throw new AppError('BUSY', 'The server’s write queue is full; try again later.');
    }
    waiting += 1;
    try {
      await remember(source);
      return await write(batch, source.id);
    } finally {
      waiting -= 1;
    }
  }

  return {
    takeFrom,

    /** Stores samples under the name of the caller's token or account. */
    take: (batch: SeriesBatch, { source, user }: Actor): Promise<TakenSamples> =>
      takeFrom(source.kind === 'token' ? { id: source.tokenId, name: source.name } : user, batch),

    /** Also updated by the Graphite listener. */
    counts,
  };

  async function remember({ id, name }: SampleSource) {
    if (names.get(id) === name) return;
    await saveSource(database, id, name);
    names.set(id, name);
  }
}

/** Groups samples by timestamp for storage. */
function framesOf({ times, values, ends }: SeriesBatch, ids: readonly number[]): SeriesFrame[] {
  const moments = new Map<number, Moment>();
  let moment: Moment | undefined;
  let place = 0;
  for (let index = 0; index < times.length; index++) {
    while (index >= (ends[place] as number)) place += 1;
    const id = ids[place] as number;
    const atMs = times[index] as number;
    if (id === NOT_STORED) continue;
    if (moment?.atMs !== atMs) moment = momentOf(moments, atMs);
    moment.ids.push(id);
    moment.values.push(toStoredValue(values[index] as number));
  }
  return [...moments.values()].map(({ atMs, ...moment }) => ({
    atMs,
    seriesIds: new Uint32Array(moment.ids),
    values: new Float64Array(moment.values),
  }));
}

interface Moment {
  readonly atMs: number;
  readonly ids: number[];
  readonly values: number[];
}

function momentOf(moments: Map<number, Moment>, atMs: number): Moment {
  const moment = moments.get(atMs) ?? { atMs, ids: [], values: [] };
  moments.set(atMs, moment);
  return moment;
}

function countOf({ ends }: SeriesBatch, places: readonly number[]): number {
  return places.reduce((sum, place) => sum + (ends[place] as number) - (ends[place - 1] ?? 0), 0);
}
