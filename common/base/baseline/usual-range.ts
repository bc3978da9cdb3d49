import { HOUR_MS } from '../duration';
import type { Baseline, Sample, Tolerance } from './baseline-state';
import { scheduledLevels } from './episodes';
import { medianRange, type Range, sameTimeOfDay, union } from './level-history';

const NO_RANGE: Range = { low: Number.POSITIVE_INFINITY, high: Number.NEGATIVE_INFINITY };
/** Includes every day of the week. */
const FULL_CYCLE_DAYS = 7;

/**
 * The range of the last hour, widened by what this time of day brings on most days and on this day
 * of the week. That follows gradual changes, so after a week the earlier days also count alone.
 */
export function usualRange(baseline: Baseline, sample: Sample, tolerance: Tolerance): Range {
  const { history, recent, episodes } = baseline;
  const scheduled = scheduledLevels(episodes, sample.wallMs);
  if (tolerance.direction === 'growth')
    return union(NO_RANGE, [...history.map(([, , low, high]) => ({ low, high })), ...scheduled]);
  const days = sameTimeOfDay(history, Math.floor(sample.wallMs / HOUR_MS));
  const everyDay = union(NO_RANGE, [...days.values(), ...scheduled]);
  if (days.size >= FULL_CYCLE_DAYS && isOutside(sample.value, everyDay, tolerance)) return everyDay;
  const mostDays = medianRange([...days.values()]);
  return union(lastHour(recent), [mostDays, days.get(7), days.get(14), ...scheduled]);
}

/** An evening's decline continues, and may reach zero. */
function lastHour(levels: readonly number[]): Range {
  const [first = 0, middle = 0, last = 0] = [0, levels.length >> 1, -1].map((at) => levels.at(at));
  // Both halves must show it, which the end of a burst does not.
  const decline = Math.max(0, Math.min(first - middle, middle - last));
  return { low: Math.max(0, Math.min(...levels) - decline), high: Math.max(...levels) };
}

export function isOutside(value: number, { low, high }: Range, tolerance: Tolerance): boolean {
  const { direction, factor, margin } = tolerance;
  return direction === 'below'
    ? value < low / factor && low - value > margin
    : value > high * factor && value - high > margin;
}

/** Stricter than being within the tolerance, so that a value near the limit does not flap. */
export function isBack(value: number, range: Range, tolerance: Tolerance): boolean {
  const factor = Math.max(Math.sqrt(tolerance.factor), tolerance.factor / 2);
  return !isOutside(value, range, { ...tolerance, factor, margin: tolerance.margin / 2 });
}
