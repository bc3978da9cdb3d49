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
 * The series of a request as columns. Objects for thousands of them would live until the commit, and to collect
 * them costs more than to store their samples.
 */
export interface SeriesBatch {
  /** Of all series, one after the other; milliseconds since the epoch. */
  readonly times: readonly number[];
  readonly values: readonly number[];
  /** For each series, where in those the next one begins. */
  readonly ends: readonly number[];
  /** @throws {AppError} INVALID */
  labelsAt(place: number): SentLabels;
  /** The labels as they were sent, byte by byte: who knows them need not read them again. */
  signAt(place: number): Span | undefined;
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
    signAt: () => undefined,
  };
}
