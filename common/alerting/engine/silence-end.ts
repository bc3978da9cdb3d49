import { SEVERITIES } from '../alert';
import type { Subject } from './open-incident';
import { RETURN_GRACE_MS } from './outage-registry';
import type { EndingSilence } from './silence-watch';

/**
 * When a silence ends because its suppressed problems have recovered and stayed OK for a while.
 * @returns null if any is still firing, or none has fired since it began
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
