import type { PollTime } from './device-memory';

/** Allows for the duration of a poll. */
const SLACK_SECONDS = 30;
/** The uptime is a 32-bit count of centiseconds, which wraps after 497 days. */
const UPTIME_WRAP_SECONDS = 2 ** 32 / 100;

/**
 * The time between two polls, preferably by the device's clock, which no network delay affects.
 * @returns null if the device restarted or was replaced
 */
export function secondsBetween(before: PollTime, now: PollTime): number | null {
  const serverSeconds = (now.atMs - before.atMs) / 1_000;
  if (before.uptimeSeconds === null || now.uptimeSeconds === null) return serverSeconds;
  const seconds = now.uptimeSeconds - before.uptimeSeconds;
  if (seconds === 0) return serverSeconds;
  const unwrapped = seconds < 0 ? seconds + UPTIME_WRAP_SECONDS : seconds;
  const toleranceSeconds = SLACK_SECONDS + 0.05 * serverSeconds;
  return Math.abs(unwrapped - serverSeconds) <= toleranceSeconds ? unwrapped : null;
}
