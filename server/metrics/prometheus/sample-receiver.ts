import { AppError } from '@/common/base/errors';
import type { TakenSamples } from '@/common/metrics/sent-samples';
import { toStoredValue } from '@/common/metrics/series/stale-marker';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { commitSamples } from '../storage/commit-samples';
import { noReceivedCounts } from '../storage/received-counts';
import { addRejectionCounts } from '../storage/sample-intake';
import type { PreparedAppend, SampleStore, SeriesFrame } from '../storage/sample-store';
import { NOT_STORED } from '../storage/series-index';
import { saveSource } from '../storage/source-store';
import { droppedOf, type IdentifyDeps, identifySeries } from './identify-series';
import { LatestSamples } from './latest-samples';
import { HONOR_SUFFIX } from './own-labels';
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
  let latest: LatestSamples | undefined;

  async function write(
    batch: SeriesBatch,
    source: string,
    guard?: LatestSamples,
  ): Promise<TakenSamples> {
    const { ids, misnamed, problems } = await identifySeries(batch, source, { database, store });
    const { frames, conflicts } = framesOf(batch, ids, guard);
    const append = store.prepare(frames);
    await commitSamples(database, store, append);
    counts.samples += append.samples;
    addRejectionCounts(counts.refused, {
      ...append.refused,
      'bad-name': countOf(batch, misnamed),
      'too-many-series': countOf(batch, droppedOf(ids)) - countOf(batch, misnamed),
    });
    return {
      samples: append.samples,
      problem: [...problems, ...lossesOf(batch, frames, append, conflicts)].join(', and '),
    };
  }

  /**
   * Stores samples durably. For equal timestamps the later sample wins, unless `guard` rejects it.
   * @throws {AppError} INVALID for a series without a name; BUSY while nothing can be written
   */
  async function takeFrom(
    source: SampleSource,
    batch: SeriesBatch,
    guard?: LatestSamples,
  ): Promise<TakenSamples> {
    if (database.health().full) {
      throw new AppError('BUSY', 'The server’s disk is full; try again later.');
    }
    if (waiting >= WAITING_MAX) {
      throw new AppError('BUSY', 'The server’s write queue is full; try again later.');
    }
    waiting += 1;
    try {
      await remember(source);
      return await write(batch, source.id, guard);
    } finally {
      waiting -= 1;
    }
  }

  return {
    takeFrom,

    /** Stores samples under the name of the caller's token or account. */
    take: (batch: SeriesBatch, actor: Actor): Promise<TakenSamples> =>
      takeFrom(sourceOf(actor), batch),

    /** As `take`, with the rules of Prometheus: a second value for the same time is rejected. */
    receive(batch: SeriesBatch, actor: Actor, honorsLabels: boolean): Promise<TakenSamples> {
      const { id, name } = sourceOf(actor);
      latest ??= new LatestSamples();
      return takeFrom({ id: honorsLabels ? id + HONOR_SUFFIX : id, name }, batch, latest);
    },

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
function framesOf(
  { times, values, ends }: SeriesBatch,
  ids: readonly number[],
  guard?: LatestSamples,
): { frames: SeriesFrame[]; conflicts: number } {
  let conflicts = 0;
  const moments = new Map<number, Moment>();
  let moment: Moment | undefined;
  let place = 0;
  for (let index = 0; index < times.length; index++) {
    while (index >= (ends[place] as number)) place += 1;
    const id = ids[place] as number;
    const atMs = times[index] as number;
    if (id === NOT_STORED) continue;
    const value = toStoredValue(values[index] as number);
    if (guard?.admit(id, atMs, value) === false) {
      conflicts += 1;
      continue;
    }
    if (moment?.atMs !== atMs) moment = momentOf(moments, atMs);
    moment.ids.push(id);
    moment.values.push(value);
  }
  const frames = [...moments.values()].map(({ atMs, ...moment }) => ({
    atMs,
    seriesIds: new Uint32Array(moment.ids),
    values: new Float64Array(moment.values),
  }));
  return { frames, conflicts };
}

/** What was not stored as it was sent. */
function lossesOf(
  { histograms = 0 }: SeriesBatch,
  sent: readonly SeriesFrame[],
  { frames, refused }: PreparedAppend,
  conflicts: number,
): string[] {
  const newestMs = frames.reduce((most, { atMs }) => Math.max(most, atMs), 0);
  const ahead = frames.length === 0 ? [] : sent.filter(({ atMs }) => atMs > newestMs + 1);
  const counts = [
    [refused['too-old'], 'samples are older than the retention'],
    [
      conflicts,
      'samples have the same labels and time as another value; give each sender an instance label',
    ],
    [histograms, 'native histograms are not supported; send classic histograms'],
    [
      ahead.reduce((sum, { values }) => sum + values.length, 0),
      'samples are in the future and were moved to the present; check the clock',
    ],
  ] as const;
  return counts.flatMap(([count, text]) => (count > 0 ? [`${count} ${text}`] : []));
}

function sourceOf({ source, user }: Actor): SampleSource {
  return source.kind === 'token' ? { id: source.tokenId, name: source.name } : user;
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
