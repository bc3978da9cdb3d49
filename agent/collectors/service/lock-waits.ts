import { z } from 'zod';
import type { CollectContext } from '../define-collector';
import { fact, gauge, optional } from '../shape';
import { steadyMs } from '../steady-time';

/** The sessions of a database server that wait for locks at one moment. */
export interface LockSample {
  readonly sessions: number;
  /** Identities of the waits and their blockers. Brief waits share none with the next sample. */
  readonly keys: readonly string[];
  readonly text: string;
}

export interface LockWaits {
  readonly lock_wait_seconds: number;
  readonly lock_wait_sessions: number;
  readonly lock_wait: string;
}

export const LOCK_WAITS = {
  lock_wait_seconds: optional(gauge('seconds', 'Duration of the current sustained lock waits.')),
  lock_wait_sessions: optional(gauge('count', 'Peak number of sessions in these waits.')),
  lock_wait: optional(fact('These waits and their blocker; otherwise empty.')),
};

const episode = z.object({
  sinceMs: z.number(),
  lastMs: z.number(),
  /** Consecutive samples that did not continue it. */
  misses: z.number(),
  keys: z.array(z.string()),
  sessions: z.number(),
  text: z.string(),
});

/** A client that times out and retries leaves samples without a wait. */
const MISSES_MAX = 2;
const KEYS_MAX = 200;

/** Measures for how long each sample has shared a wait or a blocker with the one before it. */
export function trackLockWaits(
  { host, memory }: Pick<CollectContext, 'host' | 'memory'>,
  name: string,
  sample: LockSample | undefined,
): LockWaits {
  const known = memory.get(name, episode);
  const nowMs = steadyMs(host);
  const keys = [...new Set(sample?.keys)].slice(0, KEYS_MAX);
  let next = sample && { ...sample, keys, sinceMs: nowMs, lastMs: nowMs, misses: 0 };
  if (next && known?.keys.some((key) => keys.includes(key)))
    next = { ...next, sinceMs: known.sinceMs, sessions: Math.max(next.sessions, known.sessions) };
  else if (known && known.misses < MISSES_MAX && (!next || known.lastMs > known.sinceMs))
    next = {
      ...known,
      keys: [...keys, ...known.keys].slice(0, 2 * KEYS_MAX),
      misses: known.misses + 1,
    };
  memory.set(name, next ?? null);
  if (next === undefined || next.lastMs <= next.sinceMs)
    return { lock_wait_seconds: 0, lock_wait_sessions: 0, lock_wait: '' };
  return {
    lock_wait_seconds: (next.lastMs - next.sinceMs) / 1_000,
    lock_wait_sessions: next.sessions,
    lock_wait: next.text,
  };
}

/** Such as `3 sessions wait`. */
export function sessionsWait(count: number): string {
  return count === 1 ? '1 session waits' : `${count} sessions wait`;
}

/** The first few, which fit into a notification. */
export function listSessions(sessions: readonly string[]): string {
  const more = sessions.length > 2 ? ` and ${sessions.length - 2} more` : '';
  return `${sessions.slice(0, 2).join(', ')}${more}`;
}
