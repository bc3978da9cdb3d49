import type { RouteHours } from '../route-hours';
import { WEEKDAYS, weekdayOf } from './recurrence';
import type { SilenceSpan } from './silence-calendar';
import { momentOf, wallTimeOf } from './zoned-time';

const DAY_MS = 86_400_000;
/** As far as is looked for hours that touch; no step of a route waits for longer. */
const DAYS_AROUND = 8;

/** Whether a route is asked, since when, and until when that stays so. */
export interface RouteShift {
  readonly isAsked: boolean;
  readonly sinceMs: number;
  readonly untilMs: number;
}

/**
 * Hours that touch are one shift, and one route's end is the very moment at which another's beginning has
 * the same hour, also on a day on which the clocks change: nobody is left out in between.
 * @throws {AppError} INVALID for a time zone that is not there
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

/** @returns undefined where none begin, or where the clocks leave all of them out */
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
