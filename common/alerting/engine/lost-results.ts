import type { Condition } from '../alert';
import { sourceOf } from '../problem-sources';

/** Results must be absent for this long before a channel for warnings is notified. */
export const LOST_RESULTS_MS = 180_000;

/**
 * Whether a check or monitor that worked is now unknown. For Prometheus alerts, `unknown` is only
 * the lowest severity.
 */
export function hasLostResults(condition: Condition): boolean {
  if (condition.severity !== 'unknown' || condition.neverWorked) return false;
  return ['check', 'monitor'].includes(sourceOf(condition));
}
