import { z } from 'zod';
import { DAY_MS, HOUR_MS } from '../duration';
import { HISTORY_DAYS, type Range } from './level-history';

/** A confirmed departure that ended by itself. */
export const episode = z.object({ fromMs: z.number(), lastedMs: z.number(), worst: z.number() });

export type Episode = Readonly<z.output<typeof episode>>;

export const EPISODES_MAX = 16;

/**
 * One episode is an outage. Two that began at the same time on different days are a schedule, such
 * as a nightly job, which could never be learned otherwise.
 * @returns the levels that such episodes had at this time of day
 */
export function scheduledLevels(episodes: readonly Episode[], wallMs: number): Range[] {
  const recent = episodes.filter(({ fromMs }) => wallMs - fromMs < (HISTORY_DAYS + 1) * DAY_MS);
  return recent.flatMap((one) => {
    const others = recent.filter(
      ({ fromMs }) =>
        Math.abs(fromMs - one.fromMs) > DAY_MS / 2 &&
        timeOfDayMs(fromMs - one.fromMs + HOUR_MS) <= 2 * HOUR_MS,
    );
    const sinceMs = timeOfDayMs(wallMs - one.fromMs + HOUR_MS) - 2 * HOUR_MS;
    const isDue = others.some(({ lastedMs }) => sinceMs <= Math.min(lastedMs, one.lastedMs));
    return isDue ? [{ low: one.worst, high: one.worst }] : [];
  });
}

function timeOfDayMs(durationMs: number): number {
  return ((durationMs % DAY_MS) + DAY_MS) % DAY_MS;
}
