import { Cron } from 'croner';
import { expandFields, portableSchedule, scheduleFields } from '@/common/base/crontab';
import { DAY_MS, MINUTE_MS } from '@/common/base/duration';
import { isSkippedWallTime, momentOf, wallTimeOf } from '@/common/base/zoned-time';

const LONG_NAME =
  /\b(?:(?:sun|mon|tues|wednes|thurs|fri|satur)day|january|february|march|april|june|july|august|(?:septem|octo|novem|decem)ber)\b/g;
/** Ends the search for a schedule that matches only times skipped by daylight saving. */
const CANDIDATES_MAX = 240;

/**
 * When Debian's cron next runs a schedule; Infinity if never. At a clock change, a job with a fixed
 * time runs exactly once, and one whose minute or hour starts with `*` follows the clock.
 * @throws {Error} if the schedule is invalid
 */
export function nextCronRunMs(schedule: string, timeZone: string, afterMs: number): number {
  const { nextWallMs, followsClock } = parseSchedule(schedule);
  let wallMs = wallTimeOf(afterMs, timeZone);
  const repeatedMs = followsClock ? repeatedRunMs(nextWallMs, timeZone, afterMs) : Infinity;
  for (let tried = 0; tried < CANDIDATES_MAX; tried++) {
    wallMs = nextWallMs(wallMs);
    if (wallMs === Infinity) break;
    if (followsClock && isSkippedWallTime(wallMs, timeZone)) continue;
    while (isSkippedWallTime(wallMs, timeZone)) wallMs += MINUTE_MS;
    const runMs = momentOf(wallMs, timeZone);
    if (runMs > afterMs) return Math.min(runMs, repeatedMs);
  }
  return repeatedMs;
}

/** The next run by tomorrow's UTC offset, which finds the second pass of a repeated hour. */
function repeatedRunMs(
  nextWallMs: (afterMs: number) => number,
  timeZone: string,
  afterMs: number,
): number {
  const offsetMs = wallTimeOf(afterMs + DAY_MS, timeZone) - afterMs - DAY_MS;
  const wallMs = nextWallMs(afterMs + offsetMs);
  const runMs = wallMs - offsetMs;
  return wallMs !== Infinity && wallTimeOf(runMs, timeZone) === wallMs ? runMs : Infinity;
}

function parseSchedule(schedule: string) {
  const short = schedule.toLowerCase().replace(LONG_NAME, (name) => name.slice(0, 3));
  const fields = scheduleFields(portableSchedule(short));
  const [anyMinute, anyHour, anyDay, , anyWeekday] = fields.map((field) => /^[*?]/.test(field));
  const values = expandFields(fields);
  // Fields that cron does not know, such as L, keep the meaning that the library gives them.
  const pattern = fields.map(
    (field, index) => (field !== '*' && values[index]?.join(',')) || field.toUpperCase(),
  );
  const cron = new Cron(pattern.join(' '), {
    utcOffset: 0,
    domAndDow: Boolean(anyDay || anyWeekday),
  });
  return {
    nextWallMs: (afterMs: number) => cron.nextRun(new Date(afterMs))?.getTime() ?? Infinity,
    followsClock: anyMinute || anyHour,
  };
}
