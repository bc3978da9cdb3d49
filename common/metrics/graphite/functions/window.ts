import { aggregate } from '../aggregations';
import { defineFunction, type FunctionTools, type Interval, SERIES } from '../define-function';
import { QueryError } from '../query-error';
import { derived, type TimeSeries, type Value } from '../time-series';

type Statistic = 'average' | 'median';

interface Window {
  readonly width: number;
  /** Required fraction of non-null values. */
  readonly xff: number;
}

/** Averages the preceding `width` values, as Graphite does. The first values have no result. */
function averages(values: readonly Value[], { width, xff }: Window): Value[] {
  const sums = windowSums(
    values.map((value) => value ?? 0),
    width,
  );
  const counts = windowSums(
    values.map((value) => (value === null ? 0 : 1)),
    width,
  );
  return sums.map((sum, index) => {
    const count = counts[index] as number;
    return count > 0 && count / width >= xff ? sum / count : null;
  });
}

/**
 * Sums every window of `width` values except the last, from block suffix and prefix sums.
 * Subtracting outgoing values would lose precision.
 */
function windowSums(numbers: readonly number[], width: number): number[] {
  const begun = [...numbers];
  const ended = [...numbers];
  for (let index = 1; index < numbers.length; index++) {
    if (index % width !== 0) begun[index] = (begun[index] as number) + (begun[index - 1] as number);
  }
  for (let index = numbers.length - 2; index >= 0; index--) {
    if ((index + 1) % width === 0) continue;
    ended[index] = (ended[index] as number) + (ended[index + 1] as number);
  }
  return Array.from({ length: Math.max(0, numbers.length - width) }, (_, index) => {
    const end = begun[index + width - 1] as number;
    return index % width === 0 ? end : (ended[index] as number) + end;
  });
}

/** Keeps the window sorted, so each value needs a search instead of a sort. */
function medians(values: readonly Value[], { width, xff }: Window): Value[] {
  const sorted: number[] = [];
  const made: Value[] = [];
  for (let index = 0; index < values.length; index++) {
    const gone = values[index - width - 1] ?? null;
    if (gone !== null) sorted.splice(placeOf(sorted, gone), 1);
    if (index >= width) made.push(middleOf(sorted, width * xff));
    const value = values[index] ?? null;
    if (value !== null) sorted.splice(placeOf(sorted, value), 0, value);
  }
  return made;
}

/** Index of the first item not less than `value`. */
function placeOf(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as number) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

function middleOf(sorted: readonly number[], countMin: number): Value {
  const { length } = sorted;
  if (length === 0 || length < countMin) return null;
  const upper = sorted[length >> 1] as number;
  return length % 2 === 1 ? upper : ((sorted[(length >> 1) - 1] as number) + upper) / 2;
}

/** Fetches data before the range so that the first values have a full window. */
async function moving(
  statistic: Statistic,
  { list, window, xff }: { list: readonly TimeSeries[]; window: number | Interval; xff: number },
  { range, again, spend }: FunctionTools,
): Promise<readonly TimeSeries[]> {
  if (list.length === 0) return [];
  const isCount = typeof window === 'number';
  const step = Math.max(...list.map(({ stepSeconds }) => stepSeconds));
  const before = isCount ? window * step : Math.abs(window.seconds);
  if (before <= 0) throw new QueryError('Expected a window of at least one point');
  const windowSeconds = (range.windowSeconds ?? 0) + (isCount ? before : 0);
  const longer = await again({ ...range, fromSeconds: range.fromSeconds - before, windowSeconds });
  return longer.map((series) => {
    const { name, values, startSeconds, stepSeconds } = series;
    const width = isCount ? window : Math.max(1, Math.floor(before / stepSeconds));
    // Shifting the sorted window has a small cost per value.
    spend(values.length * (1 + (statistic === 'median' ? width / 64 : 0)));
    const title = `moving${statistic === 'average' ? 'Average' : 'Median'}`;
    const make = statistic === 'average' ? averages : medians;
    return derived(series, `${title}(${name},${isCount ? window : `"${window.text}"`})`, {
      startSeconds: startSeconds + width * stepSeconds,
      values: make(values, { width, xff }),
    });
  });
}

const WINDOW = [
  SERIES,
  { name: 'windowSize', type: 'intOrInterval' },
  { name: 'xFilesFactor', type: 'float', default: 0 },
] as const;

/** Standard deviation of the last `points` values, if enough are non-null. */
function deviations(values: readonly Value[], points: number, tolerance: number): Value[] {
  return values.map((_, index) => {
    const window = values.slice(Math.max(0, index - points + 1), index + 1);
    const known = window.filter((value) => value !== null);
    return known.length / points >= tolerance ? aggregate('stddev', known) : null;
  });
}

export const windowFunctions = [
  defineFunction({
    name: 'movingAverage',
    group: 'Calculate',
    description:
      'The moving average over a number of points or a duration: movingAverage(web.cpu, "5min").',
    parameters: WINDOW,
    apply: ({ seriesList: list, windowSize: window, xFilesFactor: xff }, tools) =>
      moving('average', { list, window, xff }, tools),
  }),

  defineFunction({
    name: 'movingMedian',
    group: 'Calculate',
    description: 'The moving median over a number of points or a duration.',
    parameters: WINDOW,
    apply: ({ seriesList: list, windowSize: window, xFilesFactor: xff }, tools) =>
      moving('median', { list, window, xff }, tools),
  }),

  defineFunction({
    name: 'stdev',
    group: 'Calculate',
    description:
      'The moving standard deviation over a number of points. windowTolerance is the minimum fraction that must have values.',
    parameters: [
      SERIES,
      { name: 'points', type: 'integer' },
      { name: 'windowTolerance', type: 'float', default: 0.1 },
    ],
    apply({ seriesList, points, windowTolerance }, { spend }) {
      if (points < 1) throw new QueryError('Expected a window of at least one point');
      return seriesList.map((series) => {
        spend(series.values.length * points);
        return derived(series, `stdev(${series.name},${points})`, {
          values: deviations(series.values, points, windowTolerance),
        });
      });
    },
  }),
];
