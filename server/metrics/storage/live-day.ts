const DAY_MS = 86_400_000;

/** How far back people look, more or less, so that what was read for one of them serves others. */
const WINDOWS_DAYS = [1, 2, 8, 32];

/** What was found by it is read again after so long: a series that was silent for days may be back. */
export const LIVE_RETENTION_MS = 3_600_000;

/**
 * Series that had samples since `sinceMs` are marked, as `Series.liveDay`, with this day or a later one. So are
 * some that ended a little earlier. The mark comes when an hour is sealed, and within a minute to one that is back.
 * @returns days since 1970; 0 for all series
 */
export function liveDayOf(sinceMs: number, nowMs: number): number {
  const today = Math.floor(nowMs / DAY_MS);
  const days = today - Math.floor(Math.min(sinceMs, nowMs) / DAY_MS) + 1;
  const window = WINDOWS_DAYS.find((each) => days <= each);
  return window === undefined ? 0 : today - window;
}
