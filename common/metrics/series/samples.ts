/**
 * Samples of one series as two columns of equal length: no object per sample.
 * `times` are whole milliseconds since the epoch.
 */
export interface Samples {
  readonly times: Float64Array;
  readonly values: Float64Array;
  /** Set by a reader that can rule out markers without a scan; see stale-marker.ts. */
  readonly isMarkerFree?: boolean;
}

export const NO_SAMPLES: Samples = { times: new Float64Array(0), values: new Float64Array(0) };

export function copyOfSamples({ times, values }: Samples): Samples {
  return { times: times.slice(), values: values.slice() };
}

/** Sorts by time and deduplicates. The last sample for a timestamp wins. */
export function normalizeSamples(samples: Samples): Samples {
  const { times, values } = samples;
  if (isAscending(times)) return samples;
  const order = Uint32Array.from(times, (_, index) => index);
  // Equal times stay in the order of arrival, so that the last of them is the newest.
  order.sort((a, b) => (times[a] as number) - (times[b] as number) || a - b);
  const tidyTimes = new Float64Array(times.length);
  const tidyValues = new Float64Array(times.length);
  let count = 0;
  for (const index of order) {
    const time = times[index] as number;
    if (count > 0 && tidyTimes[count - 1] === time) count -= 1;
    tidyTimes[count] = time;
    tidyValues[count] = values[index] as number;
    count += 1;
  }
  return { times: tidyTimes.subarray(0, count), values: tidyValues.subarray(0, count) };
}

/** Merges two sorted, deduplicated inputs. `newer` wins on equal timestamps. */
export function mergeSamples(older: Samples, newer: Samples): Samples {
  if (older.times.length === 0) return newer;
  if (newer.times.length === 0) return older;
  return normalizeSamples({
    times: concatenate(older.times, newer.times),
    values: concatenate(older.values, newer.values),
  });
}

/** A view of sorted samples in [fromMs, toMs), sharing their memory. */
export function within(samples: Samples, fromMs: number, toMs: number): Samples {
  const { times, values } = samples;
  let start = 0;
  let end = times.length;
  while (start < end && (times[start] as number) < fromMs) start += 1;
  while (end > start && (times[end - 1] as number) >= toMs) end -= 1;
  return { times: times.subarray(start, end), values: values.subarray(start, end) };
}

function isAscending(times: Float64Array): boolean {
  for (let index = 1; index < times.length; index++) {
    if ((times[index] as number) <= (times[index - 1] as number)) return false;
  }
  return true;
}

function concatenate(first: Float64Array, second: Float64Array): Float64Array {
  const both = new Float64Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}
