import { DAY_MS } from '@/common/base/duration';
import { momentOf, wallTimeOf } from '@/common/base/zoned-time';
import type { SilenceEdit } from '../silence';
import { readRecurrence } from './read-recurrence';
import { lastDay, nextDay, type Recurrence } from './recurrence';

export interface SilenceSpan {
  readonly startMs: number;
  /** End time, exclusive. */
  readonly endMs: number;
}

/**
 * A silence's schedule. Occurrences have a fixed duration, regardless of daylight saving changes.
 */
export interface SilenceCalendar {
  /** The current or next window; null if none remains. Adjacent windows are merged. */
  next(nowMs: number): SilenceSpan | null;
}

type Times = Pick<SilenceEdit, 'startsMs' | 'durationMs' | 'recurrence'>;

/** @throws {AppError} INVALID for an invalid rule or unknown time zone */
export function readCalendar({ startsMs, durationMs, recurrence }: Times): SilenceCalendar {
  if (recurrence === null) {
    const span = { startMs: startsMs, endMs: startsMs + durationMs };
    return { next: (nowMs) => (nowMs < span.endMs ? span : null) };
  }
  const starts = startsOf(startsMs, readRecurrence(recurrence.rule), recurrence.timeZone);
  return {
    next(nowMs) {
      const startMs = starts.after(nowMs - durationMs);
      if (startMs === null) return null;
      let lastMs = startMs;
      // Merge at most a year of occurrences, since they may overlap forever.
      for (let times = 0; times < 366; times++) {
        const again = starts.after(lastMs);
        if (again === null || again > lastMs + durationMs) break;
        lastMs = again;
      }
      return { startMs, endMs: lastMs + durationMs };
    },
  };
}

/** Start times of a recurrence. */
function startsOf(firstMs: number, rule: Recurrence, timeZone: string) {
  const firstWallMs = wallTimeOf(firstMs, timeZone);
  const startDay = Math.floor(firstWallMs / DAY_MS);
  const timeOfDayMs = firstWallMs - startDay * DAY_MS;
  const endDay = lastDay(startDay, rule);
  const isOver = (startMs: number, wallMs: number) =>
    rule.until !== null && (rule.until.isWallTime ? wallMs : startMs) > rule.until.atMs;
  return {
    /** The first start after this time. */
    after(atMs: number): number | null {
      // Start a day earlier, since a skipped local time is resolved from the previous day.
      let day = nextDay(Math.floor(wallTimeOf(atMs, timeZone) / DAY_MS) - 1, startDay, rule);
      while (day !== null && day <= endDay) {
        const wallMs = day * DAY_MS + timeOfDayMs;
        const startMs = momentOf(wallMs, timeZone);
        if (isOver(startMs, wallMs)) return null;
        if (startMs > atMs) return startMs;
        day = nextDay(day + 1, startDay, rule);
      }
      return null;
    },
  };
}
