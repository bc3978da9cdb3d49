import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';

export interface RateLimitOptions {
  readonly turns: number;
  readonly windowMs: number;
}

/** A per-user, per-process rate limit for operations that load a node. */
export function createRateLimit(clock: Clock, { turns, windowMs }: RateLimitOptions) {
  const taken = new Map<string, number[]>();

  function forget(beforeMs: number): void {
    for (const [person, times] of taken) {
      if ((times.at(-1) ?? 0) <= beforeMs) taken.delete(person);
    }
  }

  return {
    /** @throws {AppError} TOO_MANY with the retry delay */
    take(person: string): void {
      const nowMs = clock.nowMs();
      const since = nowMs - windowMs;
      forget(since);
      const recent = (taken.get(person) ?? []).filter((atMs) => atMs > since);
      const [first] = recent;
      if (first !== undefined && recent.length >= turns) {
        const retryAfterMs = first - since;
        const text = `Rate limit of ${turns} per minute reached. Try again in ${Math.ceil(retryAfterMs / 1_000)} s.`;
        throw new AppError('TOO_MANY', text, { retryAfterMs });
      }
      recent.push(nowMs);
      taken.set(person, recent);
    },
  };
}
