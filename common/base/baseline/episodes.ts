import { z } from 'zod';
import { DAY_MS, HOUR_MS } from '../duration';
import { HISTORY_DAYS, type Range } from './level-history';

/** A confirmed departure that ended by itself. */
export const episode = z.object({ fromMs: z.number(), lastedMs: z.number(), worst: z.number() });

export type Episode = Readonly<z.output<typeof episode>>;

const EPISODES_MAX = 16;

/** A relapse within an hour continues its episode, or a long outage with pauses would be a schedule. */
export function withEpisode(episodes: readonly Episode[], ended: Episode): readonly Episode[] {
  const last = episodes.at(-1);
  const sinceMs = ended.fromMs - (last?.fromMs ?? 0);
  if (last === undefined || sinceMs < 0 || sinceMs > last.lastedMs + HOUR_MS)
    return [...episodes, ended].slice(-EPISODES_MAX);
  return [...episodes.slice(0, -1), { ...last, lastedMs: sinceMs + ended.lastedMs }];
}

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
