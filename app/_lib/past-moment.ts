import { WALL_MS_MAX } from '@/common/base/moment';
import { readTimeLeniently } from '@/common/base/read-time';
import { localTimeZone } from '@/common/base/time-zone';

type Param = string | readonly string[] | undefined;

/**
 * Parses the snapshot time in a URL.
 * @param text epoch milliseconds or a date and time, such as `2026-03-01T12:00Z`
 * @returns `undefined`, meaning now, if the time is absent, invalid or in the future
 */
export function pastMoment(text: Param, nowMs: number): number | undefined {
  if (typeof text !== 'string' || text === '') return undefined;
  const atMs = /^\d{1,15}$/.test(text)
    ? Number(text)
    : readTimeLeniently(text, localTimeZone()).atMs;
  return atMs >= 0 && atMs <= Math.min(nowMs, WALL_MS_MAX) ? atMs : undefined;
}
