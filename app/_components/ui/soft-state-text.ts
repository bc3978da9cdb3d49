import { formatDuration } from '@/common/base/duration';
import { HEALTH_STATES } from '@/common/base/health';
import type { SoftResult } from '@/common/monitoring/check-view';

/** Describes a soft state and its progress towards the required duration or attempt count. */
export function softText({ state, attempt, ...soft }: SoftResult, nowMs: number): string {
  const word = HEALTH_STATES[state].word.toLowerCase();
  const lacks = [timesOf(attempt, soft.attempts), lastsOf(soft, nowMs)].filter(
    (words) => words !== null,
  );
  if (lacks.length === 0) return `${word} (unconfirmed)`;
  return `${word} (unconfirmed, ${lacks.join(' and ')})`;
}

function timesOf(attempt: number, attempts: number | null): string | null {
  if (attempts === null || attempt >= attempts) return null;
  return `attempt ${attempt} of ${attempts}`;
}

function lastsOf(
  { sinceMs, forMs }: Pick<SoftResult, 'sinceMs' | 'forMs'>,
  nowMs: number,
): string | null {
  if (sinceMs === null || forMs === null || forMs === 0) return null;
  const lastsMs = Math.min(Math.max(1_000, nowMs - sinceMs), forMs);
  return `${formatDuration(Math.floor(lastsMs / 1_000) * 1_000)} of ${formatDuration(forMs)}`;
}
