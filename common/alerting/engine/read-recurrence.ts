import { AppError } from '@/common/base/errors';
import { type Recurrence, WEEKDAYS } from './recurrence';

const PERIODS: Readonly<Record<string, Recurrence['every']>> = {
  DAILY: 'day',
  WEEKLY: 'week',
  MONTHLY: 'month',
};

const FORM = 'FREQ=DAILY, WEEKLY or MONTHLY, with INTERVAL, BYDAY, BYMONTHDAY, COUNT or UNTIL';

/**
 * Parses the day-level subset of RFC 5545 §3.3.10: `FREQ=WEEKLY;BYDAY=SU`,
 * `FREQ=MONTHLY;BYDAY=2TU`, `FREQ=MONTHLY;BYMONTHDAY=-1;COUNT=12`. Weeks begin on Monday.
 * @throws {AppError} INVALID with the error and the accepted values
 */
export function readRecurrence(rule: string): Recurrence {
  const parts = readParts(rule);
  const { FREQ = '', INTERVAL = '1', BYDAY, BYMONTHDAY, COUNT, UNTIL } = parts;
  const every = PERIODS[FREQ];
  if (every === undefined) throw fault(`FREQ=${FREQ}`, FORM);
  return {
    every,
    interval: readNumber('INTERVAL', INTERVAL),
    weekdays: words(BYDAY).map((word) => readWeekday(word, every)),
    monthDays: words(BYMONTHDAY).map(readMonthDay),
    count: COUNT === undefined ? null : readNumber('COUNT', COUNT),
    until: UNTIL === undefined ? null : readUntil(UNTIL),
  };
}

type PartName = 'FREQ' | 'INTERVAL' | 'BYDAY' | 'BYMONTHDAY' | 'COUNT' | 'UNTIL';

/** `WKST` is accepted only with the default, Monday. */
const PART = /^(FREQ|INTERVAL|BYDAY|BYMONTHDAY|COUNT|UNTIL|WKST(?==MO$))=([A-Z0-9,+-]+)$/;

function readParts(rule: string): Partial<Record<PartName, string>> {
  const parts: Record<string, string> = {};
  for (const text of rule
    .toUpperCase()
    .replace(/^RRULE:/, '')
    .split(';')) {
    const [, name, value] = PART.exec(text.trim()) ?? [];
    if (name === undefined || value === undefined) throw fault(text, FORM);
    if (name in parts) throw fault(text, `${name} only once`);
    parts[name] = value;
  }
  return parts;
}

function words(list: string | undefined): readonly string[] {
  return list?.split(',') ?? [];
}

function readNumber(name: string, text: string): number {
  if (!/^[1-9]\d{0,2}$/.test(text)) throw fault(`${name}=${text}`, 'a number from 1 to 999');
  return Number(text);
}

function readWeekday(word: string, every: Recurrence['every']) {
  const [, place, name = ''] = /^([+-]?[1-5])?([A-Z]{2})$/.exec(word) ?? [];
  const weekday = (WEEKDAYS as readonly string[]).indexOf(name);
  if (weekday < 0 || (place !== undefined && every !== 'month')) {
    throw fault(`BYDAY=${word}`, `${WEEKDAYS.join(', ')}, or 1SU or -1FR in monthly rules`);
  }
  return { weekday, place: place === undefined ? null : Number(place) };
}

function readMonthDay(word: string): number {
  const day = /^[+-]?\d{1,2}$/.test(word) ? Number(word) : 0;
  if (day === 0 || Math.abs(day) > 31) throw fault(`BYMONTHDAY=${word}`, '1 to 31, or -1 to -31');
  return day;
}

/** A date includes that whole day in the rule's time zone. */
function readUntil(text: string): Recurrence['until'] {
  const found = /^(\d{4})(\d\d)(\d\d)(?:T(\d\d)(\d\d)(\d\d)(Z?))?$/.exec(text);
  if (found === null) throw fault(`UNTIL=${text}`, '20261231 or 20261231T220000Z');
  const [year = 0, month = 1, day = 1] = found.slice(1, 4).map(Number);
  const [hour, minute, second] =
    found[4] === undefined ? [23, 59, 59] : found.slice(4, 7).map(Number);
  const atMs = Date.UTC(year, month - 1, day, hour, minute, second);
  return { atMs, isWallTime: found[7] !== 'Z' };
}

function fault(found: string, expected: string): AppError {
  return new AppError(
    'INVALID',
    `Invalid recurrence ${JSON.stringify(found)}: expected ${expected}.`,
  );
}
