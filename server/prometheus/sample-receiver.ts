import type { TakenSamples } from '@/common/domain/sent-samples';
import { AppError } from '@/common/errors';
import type { Actor } from '../auth/actor';
import type { Database } from '../db/database';
import { noReceivedCounts } from '../metrics/received-counts';
import { addRefusals } from '../metrics/sample-intake';
import type { SampleStore, SeriesFrame } from '../metrics/sample-store';
import { NOT_KEPT } from '../metrics/series-index';
import { type IdentifyDeps, identifySeries, unkeptOf } from './identify-series';
import type { SeriesBatch } from './series-batch';

/** Requests that wait for the database; beyond it whoever sends is told to come back. */
const WAITING_MAX = 64;

export interface SampleReceiverDeps {
  readonly database: Database;
  readonly store: IdentifyDeps['store'] & Pick<SampleStore, 'prepare' | 'journal' | 'apply'>;
}

export type SampleReceiver = ReturnType<typeof createSampleReceiver>;

/** Takes in samples of those who are no nodes. Each writes below the name of its own token. */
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
    addRefusals(counts.refused, {
      ...append.refused,
      'bad-name': countOf(batch, misnamed),
      'too-many-series': countOf(batch, unkeptOf(ids)) - countOf(batch, misnamed),
    });
    return { samples: append.samples, problem: [...problems].join(', and ') };
  }

  return {
    /**
     * Stores samples, and returns when they are safe. Of two with one time the later one counts; what
     * is no number, or older than samples are kept, is left out.
     * @throws {AppError} INVALID for a series without a name; BUSY while nothing can be written
     */
    async take(batch: SeriesBatch, { door, user }: Actor): Promise<TakenSamples> {
      if (database.health().full) {
        throw new AppError('BUSY', 'The server’s disk is full; send this again later.');
      }
      if (waiting >= WAITING_MAX) {
        throw new AppError('BUSY', 'The server has too much to write; send this again later.');
      }
      waiting += 1;
      try {
        const isToken = door.kind === 'token';
        const source = {
          id: isToken ? door.tokenId : user.id,
          name: isToken ? door.name : user.name,
        };
        await remember(source);
        return await write(batch, source.id);
      } finally {
        waiting -= 1;
      }
    },

    /** The port for lines adds its own. */
    counts,
  };

  async function remember({ id, name }: { readonly id: string; readonly name: string }) {
    if (names.get(id) === name) return;
    await database.query(
      `INSERT INTO "SampleSource" (id, name) VALUES ($1, $2)
       ON CONFLICT (id) DO UPDATE SET name = excluded.name`,
      [id, name],
    );
    names.set(id, name);
  }
}

/** Samples of one moment together, as they are stored. */
function framesOf({ times, values, ends }: SeriesBatch, ids: readonly number[]): SeriesFrame[] {
  const moments = new Map<number, Moment>();
  let moment: Moment | undefined;
  let place = 0;
  for (let index = 0; index < times.length; index++) {
    while (index >= (ends[place] as number)) place += 1;
    const id = ids[place] as number;
    const atMs = times[index] as number;
    const value = values[index] as number;
    // Prometheus says with a NaN of its own that a series is over.
    if (id === NOT_KEPT || !Number.isFinite(value)) continue;
    if (moment?.atMs !== atMs) moment = momentOf(moments, atMs);
    moment.ids.push(id);
    moment.values.push(value);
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

/** Without those that are no numbers, which nobody misses. */
function countOf({ values, ends }: SeriesBatch, places: readonly number[]): number {
  const own = places.flatMap((place) => values.slice(ends[place - 1] ?? 0, ends[place]));
  return own.filter(Number.isFinite).length;
}
