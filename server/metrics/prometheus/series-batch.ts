import type { Span } from '../storage/byte-map';

export type SentLabels = readonly (readonly [name: string, value: string])[];

/** One series of a request, with its samples in the order that they were sent. */
export interface WrittenSeries {
  readonly labels: SentLabels;
  /** Milliseconds since the epoch. */
  readonly times: readonly number[];
  readonly values: readonly number[];
}

/**
 * A request's series in columnar form. Thousands of objects would live until the commit, and
 * garbage-collecting them costs more than storing their samples.
 */
export interface SeriesBatch {
  /** The concatenated timestamps of all series, in milliseconds since the epoch. */
  readonly times: readonly number[];
  readonly values: readonly number[];
  /** The end offset of each series in the sample columns. */
  readonly ends: readonly number[];
  /** Native histogram samples, which cannot be stored. */
  readonly histograms?: number;
  /** @throws {AppError} INVALID */
  labelsAt(place: number): SentLabels;
  /** The raw label bytes, a cache key that avoids parsing them again. */
  labelBytesAt(place: number): Span | undefined;
}

export function batchOf(series: readonly WrittenSeries[]): SeriesBatch {
  let end = 0;
  return {
    times: series.flatMap(({ times }) => times),
    values: series.flatMap(({ values }) => values),
    ends: series.map(({ times }) => {
      end += times.length;
      return end;
    }),
    labelsAt: (place) => series[place]?.labels ?? [],
    labelBytesAt: () => undefined,
  };
}
