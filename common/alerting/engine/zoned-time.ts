import { AppError } from '@/common/base/errors';

const DAY_MS = 86_400_000;

/** Making one costs fifty times what using it does. */
const formats = new Map<string, Intl.DateTimeFormat>();

/** @throws {AppError} INVALID when there is no such time zone */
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
    const found = JSON.stringify(timeZone);
    throw new AppError(
      'INVALID',
      `Unknown time zone ${found}; expected a name such as Europe/Paris.`,
    );
  }
}

/**
 * What the clocks of a zone show, written as the moment at which those of UTC show the same.
 * @throws {AppError} INVALID when there is no such time zone
 */
export function wallTimeOf(atMs: number, timeZone: string): number {
  const part: Record<string, number> = {};
  for (const { type, value } of formatOf(timeZone).formatToParts(atMs)) part[type] = Number(value);
  const { year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0 } = part;
  return Date.UTC(year, month - 1, day, hour, minute, second) + (((atMs % 1_000) + 1_000) % 1_000);
}

/**
 * When the clocks of a zone show this. Of an hour that exists twice the first one is meant, and one that
 * does not exist is reckoned as if the clocks had not changed yet (RFC 5545, §3.3.5): 02:30 is 03:30 then.
 */
export function momentOf(wallMs: number, timeZone: string): number {
  const offsetAt = (atMs: number) => wallTimeOf(atMs, timeZone) - atMs;
  const before = wallMs - offsetAt(wallMs - DAY_MS);
  if (wallTimeOf(before, timeZone) === wallMs) return before;
  const after = wallMs - offsetAt(wallMs + DAY_MS);
  return wallTimeOf(after, timeZone) === wallMs ? after : before;
}

/** Whether the clocks of a zone never show this, since they go on past it: what comes again cannot begin then. */
export function isLeftOut(wallMs: number, timeZone: string): boolean {
  return wallTimeOf(momentOf(wallMs, timeZone), timeZone) !== wallMs;
}
