import { DAY_MS, HOUR_MS, MINUTE_MS } from './duration';
import { AppError } from './errors';
import { isKnownTimeZone, timeZoneProblem } from './time-zone';
import { isSkippedWallTime, momentOf, wallTimeOf } from './zoned-time';

export interface ReadTime {
  /** NaN if there is a problem. */
  readonly atMs: number;
  /** A phrase with a suggestion. */
  readonly problem?: string;
  /** How a doubtful time was read. */
  readonly warning?: string;
}

const MONTHS = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');
const MONTH = `(?<month>${MONTHS.join('|')})[a-z]*`;
const CLOCK = String.raw`(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d(?:[.,]\d+)?))?(?: ?(?<half>[ap]m)\b)?`;
const ZONE = String.raw`(?: ?(?<zone>[a-z+-][\w/:+-]*))?`;
const WEEKDAY = '(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?';
/** ISO 8601, a date with the month's name, and the output of `date`. */
const FORMATS = [
  String.raw`(?<year>\d{4})[-/](?<month>\d\d?)[-/](?<day>\d\d?)(?:[ T]${CLOCK}${ZONE})?`,
  String.raw`${WEEKDAY}(?<day>\d\d?) ${MONTH},? (?<year>\d{4})(?:,? ${CLOCK}${ZONE})?`,
  String.raw`${WEEKDAY}${MONTH} (?<day>\d\d?),? (?<year>\d{4})(?:,? ${CLOCK}${ZONE})?`,
  String.raw`${WEEKDAY}${MONTH} (?<day>\d\d?) ${CLOCK}${ZONE} (?<year>\d{4})`,
].map((format) => new RegExp(`^${format}$`, 'i'));
const OFFSET = /^(?:Z|([+-])(0\d|1[0-4])(?::?([0-5]\d))?)$/i;
/** These name both a standard time and a zone that has summer time. */
const SEASONAL: Readonly<Record<string, readonly [offsetHours: number, zone: string]>> = {
  WET: [0, 'Europe/Lisbon'],
  CET: [1, 'Europe/Paris'],
  MET: [1, 'Europe/Paris'],
  EET: [2, 'Europe/Athens'],
};

/**
 * Reads a date and time that a user typed. A time that a clock change repeats is the first one.
 * @param timeZone applies unless the text has its own zone or offset
 * @param skipped what to do with a time that a clock change skips; `shift` reads 02:30 as 03:30
 */
export function readTime(
  text: string,
  timeZone: string,
  skipped: 'refuse' | 'shift' = 'refuse',
): ReadTime {
  const { atMs: wallMs, problem, zone: typedZone } = readWallTime(text);
  if (problem !== undefined) return refused(problem);
  const zone = typedZone ?? timeZone;
  const offset = OFFSET.exec(zone);
  if (offset !== null) {
    const [, sign, hours = 0, minutes = 0] = offset;
    const offsetMs = (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
    return { atMs: sign === '-' ? wallMs + offsetMs : wallMs - offsetMs };
  }
  // After a time, an abbreviation names an offset, which may not be that of the zone on this date.
  const isUsable = typedZone === undefined && isKnownTimeZone(zone);
  const unknown = isUsable
    ? undefined
    : (timeZoneProblem(zone) ?? seasonProblem(wallMs, typedZone));
  if (unknown !== undefined) return refused(unknown);
  const atMs = momentOf(wallMs, zone);
  if (!isSkippedWallTime(wallMs, zone)) return { atMs };
  const [typed, later] = [wallMs, wallTimeOf(atMs, zone)].map(wallText);
  const missing = `${typed} does not exist in ${zone} because of a clock change`;
  return skipped === 'shift'
    ? { atMs, warning: `${missing}, and is read as ${later}` }
    : refused(`${missing}; use another day, or ${later}`);
}

/** Also reads the other forms of `Date.parse`, such as `12/24/2027` and `24 Dec 2027 12:00 PST`. */
export function readTimeLeniently(text: string, timeZone: string): ReadTime {
  const read = readTime(text, timeZone, 'shift');
  const atMs = Date.parse(text);
  const isImpossible = partsOf(text) !== undefined && readWallTime(text).problem !== undefined;
  if (read.problem === undefined || isImpossible || Number.isNaN(atMs)) return read;
  const exact = new Date(atMs).toISOString();
  return { atMs, warning: `"${text}" is read as ${exact}; write it in that form to be exact` };
}

function partsOf(text: string): Record<string, string> | undefined {
  const words = text.trim().replace(/\s+/g, ' ');
  return FORMATS.map((format) => format.exec(words)?.groups).find(Boolean);
}

function seasonProblem(wallMs: number, abbreviation = ''): string | undefined {
  const [hours = 0, zone] = SEASONAL[abbreviation.toUpperCase()] ?? [];
  const standardMs = wallMs - hours * HOUR_MS;
  if (zone === undefined || momentOf(wallMs, abbreviation) === standardMs) return undefined;
  return `${abbreviation} is ambiguous on a date with summer time; write ${zone} or +0${hours + 1}:00 for summer time, or +0${hours}:00 for standard time`;
}

/**
 * @param source names the text in the error, such as `--from`
 * @throws {AppError} INVALID with a suggestion
 */
export function requireTime(source: string, text: string, timeZone: string): number {
  const { atMs, problem } = readTime(text, timeZone);
  if (problem !== undefined) throw new AppError('INVALID', `${source}: ${problem}.`);
  return atMs;
}

/** The date and time as a UTC timestamp, and the zone or offset if the text has one. */
export function readWallTime(text: string): ReadTime & { readonly zone?: string } {
  const parts = partsOf(text);
  if (parts === undefined) return refused('expected a date and a time such as "2027-01-03 22:00"');
  const { year, month = '', day, hour = '0', minute = '0', second = '0', half, zone } = parts;
  if (half !== undefined && (Number(hour) < 1 || Number(hour) > 12))
    return refused(`expected an hour from 1 to 12 before ${half}`);
  const wall = calendarTime([
    Number(year),
    Number(month) || MONTHS.indexOf(month.toLowerCase()) + 1,
    Number(day),
    half === undefined ? Number(hour) : (Number(hour) % 12) + 12 * Number(/p/i.test(half)),
    Number(minute),
    Number(second.replace(',', '.')),
  ]);
  return { ...wall, ...(zone !== undefined && { zone }) };
}

/** @param parts year, month from 1, day, and optionally hour, minute and second, in UTC */
export function calendarTime(parts: readonly number[]): ReadTime {
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = parts;
  if (year < 1_900) return refused('expected a year such as 2027');
  if (month < 1 || month > 12)
    return refused(`month ${month} does not exist; write year-month-day`);
  const last = new Date(Date.UTC(year, month, 0));
  if (day < 1 || day > last.getUTCDate()) {
    const lastDay = last.toISOString().slice(0, 10);
    return refused(`day ${day} does not exist in that month, whose last day is ${lastDay}`);
  }
  const timeMs = (hour * 60 + minute) * MINUTE_MS + Math.floor(second * 1_000 + 1e-6);
  if (minute > 59 || second >= 60 || timeMs > DAY_MS)
    return refused('expected a time from 00:00 to 23:59');
  return { atMs: Date.UTC(year, month - 1, day) + timeMs };
}

function wallText(wallMs: number): string {
  return new Date(wallMs).toISOString().slice(0, 16).replace('T', ' ');
}

function refused(problem: string): ReadTime {
  return { atMs: Number.NaN, problem };
}
