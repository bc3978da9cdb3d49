import { DAY_MS } from '@/common/base/duration';

/** Ends the search for a day that never comes, such as the 31st of every second February. */
const DAYS_MAX = 366 * 30;

export const WEEKDAYS = ['MO', 'TU', 'WE', 'TH', 'FR', 'SA', 'SU'] as const;

/** Recurrence days. As in RFC 5545, missing parts default to those of the start date. */
export interface Recurrence {
  readonly every: 'day' | 'week' | 'month';
  readonly interval: number;
  /** `place`: occurrence within the month, negative from the end; null for all. Monday is 0. */
  readonly weekdays: readonly { readonly weekday: number; readonly place: number | null }[];
  /** Negative values count from the end of the month. */
  readonly monthDays: readonly number[];
  /** Total occurrences; null for unlimited. */
  readonly count: number | null;
  /** The latest start time, in UTC or local wall time. */
  readonly until: { readonly atMs: number; readonly isWallTime: boolean } | null;
}

/** @param day whole days since 1970-01-01, as `startDay` */
function occursOn(day: number, startDay: number, rule: Recurrence): boolean {
  if (day < startDay || periodsBetween(startDay, day, rule.every) % rule.interval !== 0)
    return false;
  const { weekdays, monthDays } = rule;
  if (weekdays.length > 0 || monthDays.length > 0) {
    return isOneOf(weekdays, (one) => isWeekday(day, one)) && isOneOf(monthDays, isMonthDay(day));
  }
  if (rule.every === 'week') return weekdayOf(day) === weekdayOf(startDay);
  return rule.every === 'day' || dateOf(day).date === dateOf(startDay).date;
}

/** The first occurrence on or after `fromDay`; null if none. */
export function nextDay(fromDay: number, startDay: number, rule: Recurrence): number | null {
  for (let day = Math.max(fromDay, startDay); day < Math.max(fromDay, startDay) + DAYS_MAX; day++) {
    if (occursOn(day, startDay, rule)) return day;
  }
  return null;
}

/** The day of the last occurrence; Infinity if unbounded. */
export function lastDay(startDay: number, rule: Recurrence): number {
  if (rule.count === null) return Number.POSITIVE_INFINITY;
  let day = startDay - 1;
  for (let left = rule.count; left > 0; left--) {
    const next = nextDay(day + 1, startDay, rule);
    if (next === null) break;
    day = next;
  }
  return day;
}

/** An empty list matches everything. */
function isOneOf<T>(wanted: readonly T[], test: (one: T) => boolean): boolean {
  return wanted.length === 0 || wanted.some(test);
}

function isWeekday(day: number, { weekday, place }: Recurrence['weekdays'][number]): boolean {
  if (weekdayOf(day) !== weekday) return false;
  if (place === null) return true;
  const { date, length } = dateOf(day);
  return place > 0 ? Math.ceil(date / 7) === place : Math.ceil((length - date + 1) / 7) === -place;
}

function isMonthDay(day: number) {
  const { date, length } = dateOf(day);
  return (wanted: number) => (wanted > 0 ? date === wanted : date === length + 1 + wanted);
}

function periodsBetween(start: number, end: number, every: Recurrence['every']): number {
  if (every === 'day') return end - start;
  if (every === 'week') return weekOf(end) - weekOf(start);
  return dateOf(end).month - dateOf(start).month;
}

/** Monday is 0; 1970-01-01 was a Thursday. */
export function weekdayOf(day: number): number {
  return (((day + 3) % 7) + 7) % 7;
}

function weekOf(day: number): number {
  return Math.floor((day + 3) / 7);
}

/** `month`: since the year 0. `length`: days of that month. */
function dateOf(day: number) {
  const date = new Date(day * DAY_MS);
  const [year, month] = [date.getUTCFullYear(), date.getUTCMonth()];
  const length = new Date(Date.UTC(year, month + 1, 0)).getUTCDate();
  return { date: date.getUTCDate(), month: year * 12 + month, length };
}
