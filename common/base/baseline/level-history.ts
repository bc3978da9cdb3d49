import { z } from 'zod';

export interface Range {
  readonly low: number;
  readonly high: number;
}

/** The lowest and highest level of consecutive periods, which are hours or days since the epoch. */
const span = z.tuple([z.number(), z.number(), z.number(), z.number()]).readonly();

type Span = readonly [first: number, last: number, low: number, high: number];

/** Oldest first. Equal periods share a span, so a constant value takes almost no space. */
export const levelHistory = z.array(span).readonly();

export type LevelHistory = readonly Span[];

export const HISTORY_DAYS = 14;

export function withLevel(
  history: LevelHistory,
  period: number,
  level: number,
  spansMax: number,
): LevelHistory {
  const rounded = Number(level.toPrecision(3));
  const [first, last, low, high] = history.at(-1) ?? [Number.NaN, Number.NaN, 0, 0];
  const earlier = history.slice(0, -1);
  if (last === period - 1 && low === rounded && high === rounded)
    return [...earlier, [first, period, low, high]];
  if (last !== period) return [...history.slice(1 - spansMax), [period, period, rounded, rounded]];
  const widened: Span = [period, period, Math.min(low, rounded), Math.max(high, rounded)];
  if (widened[2] === low && widened[3] === high) return history;
  if (first === last) return [...earlier, widened];
  return [...earlier.slice(2 - spansMax), [first, last - 1, low, high], widened];
}

/**
 * The levels within an hour of this time of day, which allows for daylight saving time.
 * @returns them by the number of days ago
 */
export function sameTimeOfDay(history: LevelHistory, hour: number): Map<number, Range> {
  const days = new Map<number, Range>();
  for (const [first, last, low, high] of history) {
    const oldest = Math.min(HISTORY_DAYS, Math.floor((hour + 1 - first) / 24));
    for (let ago = Math.max(1, Math.ceil((hour - 1 - last) / 24)); ago <= oldest; ago++)
      days.set(ago, union({ low, high }, [days.get(ago)]));
  }
  return days;
}

export function union(range: Range, others: Iterable<Range | undefined>): Range {
  let { low, high } = range;
  for (const other of others) {
    low = Math.min(low, other?.low ?? low);
    high = Math.max(high, other?.high ?? high);
  }
  return { low, high };
}

/** The median of each bound. Of two middle values, it takes the one that widens the range. */
export function medianRange(ranges: readonly Range[]): Range | undefined {
  const middle = Math.floor((ranges.length - 1) / 2);
  const low = ranges.map((range) => range.low).sort((a, b) => a - b)[middle];
  const high = ranges.map((range) => range.high).sort((a, b) => b - a)[middle];
  return low === undefined || high === undefined ? undefined : { low, high };
}
