import { AppError } from '@/common/base/errors';
import type { SeriesDescription } from '@/common/base/metric';
import { describeSeries } from '@/common/metrics/promql/describe-series';
import type { Sql } from '@/server/db/database';
import type { SampleStore } from '../storage/sample-store';
import { NOT_STORED } from '../storage/series-index';
import type { SentLabels, SeriesBatch } from './series-batch';

/** Enough for a Prometheus that scrapes 1,000 hosts with 100 series each. */
const SERIES_PER_SOURCE_MAX = 100_000;

/** Bounds the cache for senders that vary their label order. */
const LABEL_CACHE_BYTES_MAX = 1_000 * SERIES_PER_SOURCE_MAX;

export interface IdentifyDeps {
  readonly database: Sql;
  readonly store: Pick<SampleStore, 'resolve' | 'byteSigns'>;
}

export interface Identified {
  /** In series order; `NOT_STORED` for rejected series. */
  readonly ids: readonly number[];
  /** Indexes of series rejected for their names or labels. */
  readonly misnamed: readonly number[];
  /** The rejection reasons. */
  readonly problems: ReadonlySet<string>;
}

/**
 * Resolves series IDs. Known series are matched by their raw label bytes, because parsing labels
 * costs ten times as much as storing a sample.
 * @throws {AppError} INVALID for a missing name or a duplicate label
 */
export async function identifySeries(
  batch: SeriesBatch,
  source: string,
  { database, store }: IdentifyDeps,
): Promise<Identified> {
  const signs = store.byteSigns(source);
  const ids = batch.ends.map((_, place) => {
    const sign = batch.labelBytesAt(place);
    return (sign && signs.get(sign)) ?? NOT_STORED;
  });
  const { strangers, misnamed } = describeUnknown(batch, ids);
  const problems = new Set(misnamed.length === 0 ? [] : ['some names or labels are too long']);
  if (strangers.length === 0) return { ids, misnamed, problems };
  const descriptions = strangers.map(({ description }) => description);
  const found = await store.resolve(database, source, descriptions, SERIES_PER_SOURCE_MAX);
  const known = store.byteSigns(source);
  for (const [index, { place }] of strangers.entries()) {
    const id = found[index] ?? NOT_STORED;
    const sign = batch.labelBytesAt(place);
    ids[place] = id;
    if (id === NOT_STORED) problems.add(`there are more than ${SERIES_PER_SOURCE_MAX} series`);
    else if (sign !== undefined && known.sizeBytes < LABEL_CACHE_BYTES_MAX) known.set(sign, id);
  }
  return { ids, misnamed, problems };
}

/** Indexes of `NOT_STORED` entries. */
export function droppedOf(ids: readonly number[]): number[] {
  const places: number[] = [];
  for (let place = 0; place < ids.length; place++)
    if (ids[place] === NOT_STORED) places.push(place);
  return places;
}

interface UnknownSeries {
  readonly place: number;
  readonly description: SeriesDescription;
}

function describeUnknown(batch: SeriesBatch, ids: readonly number[]) {
  const unknownSeries: UnknownSeries[] = [];
  const misnamed: number[] = [];
  for (const place of droppedOf(ids)) {
    const description = describe(batch.labelsAt(place));
    if (description === undefined) misnamed.push(place);
    else unknownSeries.push({ place, description });
  }
  return { strangers: unknownSeries, misnamed };
}

/** @returns `undefined` for one that is too long for the store */
function describe(labels: SentLabels): SeriesDescription | undefined {
  const own = labels.filter(([label]) => label !== '__name__');
  const name = labels.find(([label]) => label === '__name__')?.[1] ?? '';
  const shown = () =>
    labels
      .map((pair) => pair.join('='))
      .join(', ')
      .slice(0, 200);
  if (name === '') throw new AppError('INVALID', `A series has no __name__: {${shown()}}.`);
  if (new Set(labels.map(([label]) => label)).size < labels.length) {
    throw new AppError('INVALID', `A series has a duplicate label: {${shown()}}.`);
  }
  return describeSeries({ name, labels: own });
}
