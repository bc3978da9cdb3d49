import { DAY_MS } from '@/common/base/duration';

const NAME = '(?:[A-Za-z]{3,}|<[A-Za-z0-9+-]+>)';
const OFFSET = '([+-]?\\d{1,3}(?::\\d\\d){0,2})';
const RULE = new RegExp(`^${NAME}${OFFSET}(?:${NAME}${OFFSET}?(?:,([^,]+),([^,]+))?)?$`);

/**
 * The UTC offset at a given time under a rule such as `CET-1CEST,M3.5.0,M10.5.0/3`, the format of
 * POSIX TZ and of the last line of a zone file. See tzset(3).
 * Avoids `Intl`, whose first call costs 8 MB and 20 ms.
 * @returns seconds east of UTC, or `undefined` for an invalid rule
 */
export function offsetSeconds(rule: string, atMs: number): number | undefined {
  const [matched, standard = '', summer, start, end] = RULE.exec(rule) ?? [];
  if (matched === undefined) return undefined;
  // POSIX offsets are positive westwards. Subtract, because negating 0 gives -0.
  const standardSeconds = 0 - secondsIn(standard);
  if (start === undefined || end === undefined) return standardSeconds;

  const summerSeconds = summer === undefined ? standardSeconds + 3_600 : 0 - secondsIn(summer);
  const year = new Date(atMs + standardSeconds * 1_000).getUTCFullYear();
  const startMs = changeMs(start, year);
  const endMs = changeMs(end, year);
  if (startMs === undefined || endMs === undefined) return undefined;
  const begins = startMs - standardSeconds * 1_000;
  const ends = endMs - summerSeconds * 1_000;
  // In the southern hemisphere and Ireland, the period spans the new year.
  const isSummer = begins < ends ? atMs >= begins && atMs < ends : atMs >= begins || atMs < ends;
  return isSummer ? summerSeconds : standardSeconds;
}

/** @param time such as `-5:30`, `+2` or `3:00:00` */
function secondsIn(time: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = time.replace(/^[+-]/, '').split(':').map(Number);
  const total = hours * 3_600 + minutes * 60 + seconds;
  return time.startsWith('-') ? 0 - total : total;
}

/** The transition's local time, expressed as UTC. Defaults to 02:00. */
function changeMs(rule: string, year: number): number | undefined {
  const [day = '', time = '2'] = rule.split('/');
  const midnightMs = dayMs(day, year);
  return midnightMs === undefined ? undefined : midnightMs + secondsIn(time) * 1_000;
}

/** @param day `M3.5.0`: the last Sunday of March; `J60`: March 1st; `59`: 59 days after January 1st. */
function dayMs(day: string, year: number): number | undefined {
  const [, month, week, weekday] = /^M(\d+)\.([1-5])\.([0-6])$/.exec(day) ?? [];
  if (month !== undefined) return weekdayMs(year, Number(month), Number(week), Number(weekday));
  const [matched, julian, count] = /^(J?)(\d+)$/.exec(day) ?? [];
  if (matched === undefined) return undefined;
  if (julian === '') return Date.UTC(year, 0, 1) + Number(count) * DAY_MS;
  // These days skip February 29, so resolve the date in a non-leap year first.
  const plain = new Date(Date.UTC(2001, 0, Number(count)));
  return Date.UTC(year, plain.getUTCMonth(), plain.getUTCDate());
}

/** @param week 1 to 4, or 5 for the last week */
function weekdayMs(year: number, month: number, week: number, weekday: number): number {
  const first = new Date(Date.UTC(year, month - 1, 1)).getUTCDay();
  const days = new Date(Date.UTC(year, month, 0)).getUTCDate();
  const date = 1 + ((weekday - first + 7) % 7) + (week - 1) * 7;
  return Date.UTC(year, month - 1, date > days ? date - 7 : date);
}
