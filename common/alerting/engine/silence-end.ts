import { SEVERITIES } from '../alert';
import type { Subject } from './open-incident';
import { RETURN_GRACE_MS } from './outage-registry';
import type { EndingSilence } from './silence-watch';

/**
 * When a silence is over because all is well that it held back: not before that stayed so for a while.
 * @returns null while something is wrong, or when nothing was since it began
 */
export function endOnceResolved(
  { matches, sinceMs }: EndingSilence,
  subjects: Iterable<Subject>,
): number | null {
  let endMs: number | null = null;
  for (const { condition, changedMs } of subjects) {
    if (!SEVERITIES.some((severity) => matches(condition, severity))) continue;
    if (condition.severity !== 'ok') return null;
    if (changedMs >= sinceMs) endMs = Math.max(endMs ?? 0, changedMs + RETURN_GRACE_MS);
  }
  return endMs;
}
