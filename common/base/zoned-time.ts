import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { timeZoneWarnings } from '@/common/base/time-zone';

/** Cached, because creating a formatter costs 50 times as much as using it. */
const formats = new Map<string, Intl.DateTimeFormat>();

/** @throws {AppError} INVALID for an unknown time zone */
function formatOf(timeZone: string): Intl.DateTimeFormat {
  const known = formats.get(timeZone);
  if (known !== undefined) return known;
  const made = makeFormat(timeZone);
  formats.set(timeZone, made);
  return made;
}

function makeFormat(timeZone: string): Intl.DateTimeFormat {
  const numeric = 'numeric';
  const date = { year: numeric, month: numeric, day: numeric } as const;
  const time = { hour: numeric, minute: numeric, second: numeric, hourCycle: 'h23' } as const;
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone, ...date, ...time });
  } catch {
    throw new AppError('INVALID', timeZoneWarnings(timeZone).join(''));
  }
}

/**
 * A zone's wall time, encoded as a UTC timestamp with the same date and time.
 * @throws {AppError} INVALID for an unknown time zone
 */
export function wallTimeOf(atMs: number, timeZone: string): number {
  const part: Record<string, number> = {};
  for (const { type, value } of formatOf(timeZone).formatToParts(atMs)) part[type] = Number(value);
  const { year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0 } = part;
  return Date.UTC(year, month - 1, day, hour, minute, second) + (((atMs % 1_000) + 1_000) % 1_000);
}

/**
 * Converts wall time to an instant. An ambiguous time uses its first occurrence. A skipped time
 * uses the earlier offset, so 02:30 becomes 03:30 (RFC 5545 §3.3.5).
 */
export function momentOf(wallMs: number, timeZone: string): number {
  const offsetAt = (atMs: number) => wallTimeOf(atMs, timeZone) - atMs;
  const before = wallMs - offsetAt(wallMs - DAY_MS);
  if (wallTimeOf(before, timeZone) === wallMs) return before;
  const after = wallMs - offsetAt(wallMs + DAY_MS);
  return wallTimeOf(after, timeZone) === wallMs ? after : before;
}

/** Whether a clock change skips this wall time. A recurrence cannot start at such a time. */
export function isSkippedWallTime(wallMs: number, timeZone: string): boolean {
  return wallTimeOf(momentOf(wallMs, timeZone), timeZone) !== wallMs;
}
