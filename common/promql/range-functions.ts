/**
 * Samples of one series in (startMs, endMs], at least one: those from `begin` to before `end`. The columns
 * are whole, since a view of each window would cost more than most functions do with it.
 */
export interface Window {
  readonly times: Float64Array;
  readonly values: Float64Array;
  readonly begin: number;
  readonly end: number;
  readonly startMs: number;
  readonly endMs: number;
}

/** Moves a window on to a later time; there it may be empty. */
export function slide(
  window: { -readonly [Part in keyof Window]: Window[Part] },
  startMs: number,
  endMs: number,
): void {
  const { times } = window;
  let { begin, end } = window;
  while (end < times.length && (times[end] as number) <= endMs) end += 1;
  while (begin < end && (times[begin] as number) <= startMs) begin += 1;
  window.begin = begin;
  window.end = end;
  window.startMs = startMs;
  window.endMs = endMs;
}

export type RangeFunction = (window: Window) => number | undefined;

/** Functions over `metric[5m]`. */
export const RANGE_FUNCTIONS: Readonly<Record<string, RangeFunction>> = {
  rate: (window) => perSecond(growth(window, true), window),
  increase: (window) => growth(window, true),
  delta: (window) => growth(window, false),
  irate({ times, values, begin, end }) {
    const last = end - 1;
    if (last <= begin) return undefined;
    const [value, before] = [values[last] as number, values[last - 1] as number];
    const seconds = ((times[last] as number) - (times[last - 1] as number)) / 1_000;
    return (value < before ? value : value - before) / seconds;
  },
  avg_over_time: (window) => sum(window) / (window.end - window.begin),
  sum_over_time: sum,
  min_over_time({ values, begin, end }) {
    let least = values[begin] as number;
    for (let index = begin + 1; index < end; index++) {
      least = Math.min(least, values[index] as number);
    }
    return least;
  },
  max_over_time({ values, begin, end }) {
    let most = values[begin] as number;
    for (let index = begin + 1; index < end; index++) {
      most = Math.max(most, values[index] as number);
    }
    return most;
  },
  count_over_time: ({ begin, end }) => end - begin,
  last_over_time: latest,
};

/** The newest sample of a window. */
export function latest({ values, end }: Window): number | undefined {
  return values[end - 1];
}

function sum({ values, begin, end }: Window): number {
  let total = 0;
  for (let index = begin; index < end; index++) total += values[index] as number;
  return total;
}

function perSecond(value: number | undefined, { startMs, endMs }: Window): number | undefined {
  return value === undefined ? undefined : (value / (endMs - startMs)) * 1_000;
}

/**
 * The change over the whole window, as Prometheus reckons it: what lies between samples and the edges
 * is taken to go on as between samples, where the edge is about as near as the next sample would be;
 * a counter never begins below zero. Counters that fall began anew.
 */
function growth(window: Window, isCounter: boolean): number | undefined {
  const { times, values, begin, end, startMs, endMs } = window;
  const last = end - 1;
  if (last <= begin) return undefined;
  const [first, final] = [values[begin] as number, values[last] as number];
  const change = isCounter ? withResets(final - first, window) : final - first;
  const sampledMs = (times[last] as number) - (times[begin] as number);
  const distanceMs = sampledMs / (last - begin);
  const within = (edgeMs: number) => (edgeMs < distanceMs * 1.1 ? edgeMs : distanceMs / 2);
  let aheadMs = within((times[begin] as number) - startMs);
  if (isCounter && change > 0 && first >= 0) {
    aheadMs = Math.min(aheadMs, sampledMs * (first / change));
  }
  return change * ((sampledMs + aheadMs + within(endMs - (times[last] as number))) / sampledMs);
}

/** Adds what a counter had reached each time that it began anew. */
function withResets(change: number, { values, begin, end }: Window): number {
  let whole = change;
  let before = values[begin] as number;
  for (let index = begin + 1; index < end; index++) {
    const value = values[index] as number;
    if (value < before) whole += before;
    before = value;
  }
  return whole;
}
