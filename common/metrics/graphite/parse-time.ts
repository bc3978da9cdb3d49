import { calendarTime } from '@/common/base/read-time';

const DAY_SECONDS = 86_400;

/** Graphite matches units by prefix. A month is 30 days and a year 365. */
const UNITS: readonly (readonly [start: string, seconds: number])[] = [
  ['s', 1],
  ['min', 60],
  ['h', 3_600],
  ['d', DAY_SECONDS],
  ['w', 7 * DAY_SECONDS],
  ['mon', 30 * DAY_SECONDS],
  ['y', 365 * DAY_SECONDS],
];

/** `20261224` is a date, not a timestamp. */
const DATE = /^(?:(\d{1,2}):(\d\d))?((?:19|20)\d\d)(0[1-9]|1[0-2])([0-3]\d)$/;

export const OFFSET_FORM = 'a duration such as 30s, 5min, 1h, 7d or 1mon';
export const TIME_FORM =
  'now, a relative time such as -1h, Unix seconds, 20261224 or 18:30_20261224 (UTC)';

/**
 * @returns seconds, negative for `-1h`; undefined if invalid, including `5m`, which could mean
 *   months
 */
export function parseOffset(text: string): number | undefined {
  const [, sign, parts] = /^([-+]?)((?:\d{1,9}[a-z]+)+)$/i.exec(text) ?? [];
  if (parts === undefined) return undefined;
  let total = 0;
  for (const [, count, word = ''] of parts.matchAll(/(\d+)([a-z]+)/gi)) {
    const unit = UNITS.find(([start]) => word.toLowerCase().startsWith(start));
    if (unit === undefined) return undefined;
    total += Number(count) * unit[1];
  }
  return sign === '-' ? -total : total;
}

/** @returns seconds since the epoch; undefined if invalid */
export function parseTime(text: string, nowSeconds: number): number | undefined {
  const words = text.trim().toLowerCase().replaceAll(/[_ ]/g, '');
  const date = DATE.exec(words);
  if (date !== null) return dateOf(date);
  if (/^\d{1,11}$/.test(words)) return Number(words);
  const offset = words.replace(/^now/, '');
  if (offset === '') return words === 'now' ? nowSeconds : undefined;
  const seconds = /^[-+]/.test(offset) ? parseOffset(offset) : undefined;
  return seconds === undefined ? undefined : nowSeconds + seconds;
}

/** @returns undefined for 31 February */
function dateOf(found: RegExpExecArray): number | undefined {
  const [hour = 0, minute = 0, ...date] = found.slice(1).map((part) => Number(part ?? 0));
  const { atMs, problem } = calendarTime([...date, hour, minute]);
  return problem === undefined ? atMs / 1_000 : undefined;
}
