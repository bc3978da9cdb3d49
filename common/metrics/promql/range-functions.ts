import { QueryError } from '../graphite/query-error';
import { maximum, mean, minimum, quantile, sum, variance } from './statistics';

/**
 * A series' samples in (startMs, endMs], at the non-empty index range [`begin`, `end`). Uses the
 * full columns because a view per window would cost more than most functions.
 */
export interface Window {
  readonly times: Float64Array;
  readonly values: Float64Array;
  readonly begin: number;
  readonly end: number;
  readonly startMs: number;
  readonly endMs: number;
  /** The evaluation time, which `offset` and `@` do not change. */
  readonly timeMs: number;
}

export interface RangeFunction {
  /** Parameter types; see `check-types.ts`. Default: `matrix`. */
  readonly takes?: string;
  readonly keepsName?: true;
  /** Work per sample, relative to a plain pass. */
  readonly cost?: number;
  apply(window: Window, first: number, second: number): number | undefined;
}

const SORTING_COST = 16;

/** Functions over `metric[5m]` or a subquery. */
export const RANGE_FUNCTIONS: ReadonlyMap<string, RangeFunction> = new Map(
  Object.entries<RangeFunction>({
    rate: { apply: (window) => perSecond(growth(window, true), window) },
    increase: { apply: (window) => growth(window, true) },
    delta: { apply: (window) => growth(window, false) },
    irate: { apply: instantRate },
    idelta: {
      apply: ({ values, begin, end }) =>
        end - begin < 2 ? undefined : (values[end - 1] as number) - (values[end - 2] as number),
    },
    changes: { apply: (window) => countPairs(window, (a, b) => a !== b && !Object.is(a, b)) },
    resets: { apply: (window) => countPairs(window, (before, value) => value < before) },
    deriv: {
      cost: 2,
      apply: (window) => regression(window, window.times[window.begin] as number)?.slope,
    },
    predict_linear: { takes: 'matrix scalar', cost: 2, apply: predictLinear },
    double_exponential_smoothing: { takes: 'matrix scalar scalar', apply: smooth },
    avg_over_time: { apply: ({ values, begin, end }) => mean(values, begin, end) },
    sum_over_time: { apply: ({ values, begin, end }) => sum(values, begin, end) },
    min_over_time: { apply: ({ values, begin, end }) => minimum(values, begin, end) },
    max_over_time: { apply: ({ values, begin, end }) => maximum(values, begin, end) },
    stdvar_over_time: { cost: 2, apply: ({ values, begin, end }) => variance(values, begin, end) },
    stddev_over_time: {
      cost: 2,
      apply: ({ values, begin, end }) => Math.sqrt(variance(values, begin, end)),
    },
    quantile_over_time: {
      takes: 'scalar matrix',
      cost: SORTING_COST,
      apply: (window, rank) => quantile(rank, valuesOf(window)),
    },
    mad_over_time: { cost: 2 * SORTING_COST, apply: medianDeviation },
    count_over_time: { apply: ({ begin, end }) => end - begin },
    present_over_time: { apply: () => 1 },
    first_over_time: { keepsName: true, apply: ({ values, begin }) => values[begin] },
    last_over_time: { keepsName: true, apply: ({ values, end }) => values[end - 1] },
    ts_of_first_over_time: { apply: ({ times, begin }) => (times[begin] as number) / 1_000 },
    ts_of_last_over_time: { apply: ({ times, end }) => (times[end - 1] as number) / 1_000 },
    ts_of_min_over_time: { apply: (window) => timeOfValue(window, minimum(valuesOf(window))) },
    ts_of_max_over_time: { apply: (window) => timeOfValue(window, maximum(valuesOf(window))) },
  }),
);

function valuesOf({ values, begin, end }: Window): Float64Array {
  return values.subarray(begin, end);
}

function instantRate({ times, values, begin, end }: Window): number | undefined {
  const last = end - 1;
  if (last <= begin) return undefined;
  const [value, before] = [values[last] as number, values[last - 1] as number];
  const seconds = ((times[last] as number) - (times[last - 1] as number)) / 1_000;
  return (value < before ? value : value - before) / seconds;
}

function countPairs(
  { values, begin, end }: Window,
  counts: (before: number, value: number) => boolean,
): number {
  let count = 0;
  for (let index = begin + 1; index < end; index++) {
    if (counts(values[index - 1] as number, values[index] as number)) count += 1;
  }
  return count;
}

/** Seconds of the last sample with this value; of the last sample if it is NaN. */
function timeOfValue(window: Window, value: number): number {
  const index = valuesOf(window).lastIndexOf(value);
  return (window.times[index < 0 ? window.end - 1 : window.begin + index] as number) / 1_000;
}

function medianDeviation(window: Window): number {
  const values = valuesOf(window);
  if (values.includes(Number.NaN)) return Number.NaN;
  const median = quantile(0.5, values);
  return quantile(
    0.5,
    values.map((value) => Math.abs(value - median)),
  );
}

/** The least-squares line: its slope per second and its value at `originMs`. */
function regression({ times, values, begin, end }: Window, originMs: number) {
  if (end - begin < 2) return undefined;
  const meanMs = mean(times, begin, end);
  const first = values[begin] as number;
  let [rise, covariance, spread] = [0, 0, 0];
  for (let index = begin; index < end; index++) {
    const x = ((times[index] as number) - meanMs) / 1_000;
    // Relative to the first value, so that a constant series has a slope of exactly 0.
    const y = (values[index] as number) - first;
    rise += y;
    covariance += x * y;
    spread += x * x;
  }
  const slope = Number.isFinite(rise) ? covariance / spread : Number.NaN;
  return { slope, intercept: first + rise / (end - begin) + (slope * (originMs - meanMs)) / 1_000 };
}

function predictLinear(window: Window, seconds: number): number | undefined {
  const line = regression(window, window.timeMs);
  return line && line.intercept + line.slope * seconds;
}

/** Holt's linear method. */
function smooth({ values, begin, end }: Window, smoothing: number, trending: number) {
  if (!(smoothing > 0 && smoothing < 1 && trending > 0 && trending < 1)) {
    throw new QueryError('Expected smoothing and trend factors between 0 and 1');
  }
  if (end - begin < 2) return undefined;
  let level = values[begin] as number;
  let trend = (values[begin + 1] as number) - level;
  for (let index = begin + 1; index < end; index++) {
    const next = smoothing * (values[index] as number) + (1 - smoothing) * (level + trend);
    trend = trending * (next - level) + (1 - trending) * trend;
    level = next;
  }
  return level;
}

function perSecond(value: number | undefined, { startMs, endMs }: Window): number | undefined {
  return value === undefined ? undefined : (value / (endMs - startMs)) * 1_000;
}

/**
 * The change over a window as in Prometheus: extrapolated to nearby edges, never below zero for
 * counters, and corrected for resets.
 */
function growth(window: Window, isCounter: boolean): number | undefined {
  const { times, values, begin, end, startMs, endMs } = window;
  const last = end - 1;
  if (last <= begin) return undefined;
  const first = values[begin] as number;
  const final = values[last] as number;
  const change = isCounter ? withResets(final - first, window) : final - first;
  const sampledMs = (times[last] as number) - (times[begin] as number);
  const distanceMs = sampledMs / (last - begin);
  let aheadMs = extrapolatedMs((times[begin] as number) - startMs, distanceMs);
  if (isCounter && change > 0 && first >= 0) {
    aheadMs = Math.min(aheadMs, sampledMs * (first / change));
  }
  const behindMs = extrapolatedMs(endMs - (times[last] as number), distanceMs);
  return change * ((sampledMs + aheadMs + behindMs) / sampledMs);
}

function extrapolatedMs(edgeMs: number, distanceMs: number): number {
  return edgeMs < distanceMs * 1.1 ? edgeMs : distanceMs / 2;
}

/** Adds a counter's value before each reset. */
export function withResets(change: number, { values, begin, end }: Window): number {
  let whole = change;
  let before = values[begin] as number;
  for (let index = begin + 1; index < end; index++) {
    const value = values[index] as number;
    if (value < before) whole += before;
    before = value;
  }
  return whole;
}
