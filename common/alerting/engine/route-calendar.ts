import { DAY_MS } from '@/common/base/duration';
import { momentOf, wallTimeOf } from '@/common/base/zoned-time';
import type { RouteHours } from '../route-hours';
import { WEEKDAYS, weekdayOf } from './recurrence';
import type { SilenceSpan } from './silence-calendar';

/** Search range for adjacent hours. No route step has a longer delay. */
const DAYS_AROUND = 8;

/** Whether a route is active, with the start and end of that state. */
export interface RouteShift {
  readonly isAsked: boolean;
  readonly sinceMs: number;
  readonly untilMs: number;
}

/**
 * Merges adjacent hours into one shift. Routes that end and start at the same local time leave no
 * gap, even across daylight saving changes.
 * @throws {AppError} INVALID for an unknown time zone
 */
export function shiftOf(hours: RouteHours, nowMs: number): RouteShift {
  const today = Math.floor(wallTimeOf(nowMs, hours.timeZone) / DAY_MS);
  let [sinceMs, startMs, endMs] = [0, 0, 0];
  for (let day = today - DAYS_AROUND; day <= today + DAYS_AROUND; day++) {
    const span = spanOf(hours, day);
    if (span === undefined) continue;
    if (span.startMs > endMs) {
      if (endMs > nowMs) break;
      sinceMs = endMs;
      startMs = span.startMs;
    }
    endMs = Math.max(endMs, span.endMs);
  }
  return startMs <= nowMs
    ? { isAsked: true, sinceMs: startMs, untilMs: endMs }
    : { isAsked: false, sinceMs, untilMs: startMs };
}

/** The active hours within a period, in order. */
export function activeSpans(hours: RouteHours, period: SilenceSpan): readonly SilenceSpan[] {
  const spans: SilenceSpan[] = [];
  for (let day = Math.floor(period.startMs / DAY_MS) - 2; day <= period.endMs / DAY_MS + 1; day++) {
    const span = spanOf(hours, day);
    if (span === undefined) continue;
    const startMs = Math.max(span.startMs, period.startMs);
    const endMs = Math.min(span.endMs, period.endMs);
    if (startMs < endMs) spans.push({ startMs, endMs });
  }
  return spans;
}

/** @returns undefined if no hours start that day, or a daylight saving change skips them all */
function spanOf(
  { weekdays, from, until, timeZone }: RouteHours,
  day: number,
): SilenceSpan | undefined {
  const weekday = WEEKDAYS[weekdayOf(day)];
  if (weekday === undefined || (weekdays.length > 0 && !weekdays.includes(weekday)))
    return undefined;
  const endDay = until > from ? day : day + 1;
  const startMs = momentOf(day * DAY_MS + msOf(from), timeZone);
  const endMs = momentOf(endDay * DAY_MS + msOf(until), timeZone);
  return endMs > startMs ? { startMs, endMs } : undefined;
}

/** @param timeOfDay `08:30` */
function msOf(timeOfDay: string): number {
  const [hours = 0, minutes = 0] = timeOfDay.split(':').map(Number);
  return (hours * 60 + minutes) * 60_000;
}
