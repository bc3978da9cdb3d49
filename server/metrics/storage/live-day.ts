const DAY_MS = 86_400_000;

/** Typical lookback windows, so that similar queries share cache entries. */
const WINDOWS_DAYS = [1, 2, 8, 32];

/** The lifetime of cached results, since a series that was inactive for days may resume. */
export const LIVE_RETENTION_MS = 3_600_000;

/**
 * The minimum `Series.liveDay` of series with samples since `sinceMs`. It also matches some that
 * ended slightly earlier. The column is updated on sealing, and within a minute when a series
 * resumes.
 * @returns days since 1970; 0 for all series
 */
export function liveDayOf(sinceMs: number, nowMs: number): number {
  const today = Math.floor(nowMs / DAY_MS);
  const days = today - Math.floor(Math.min(sinceMs, nowMs) / DAY_MS) + 1;
  const window = WINDOWS_DAYS.find((each) => days <= each);
  return window === undefined ? 0 : today - window;
}
