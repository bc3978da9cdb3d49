import { STARVED_COLLECTORS } from '@/common/fleet/collector';
import type { Condition } from '../alert';
import { failedCollectorOf } from '../condition-meaning';
import { sourceOf } from '../problem-sources';

/** Results must be absent for this long before a channel for warnings is notified. */
export const LOST_RESULTS_MS = 180_000;
/** A starved agent needs up to this long to confirm its own warning, which covers all its checks. */
const STARVED_RESULTS_MS = 420_000;

/** How long a channel for warnings waits before it is notified of these absent results. */
export function lostResultsMsOf(condition: Condition): number {
  return failedCollectorOf(condition) === STARVED_COLLECTORS ? STARVED_RESULTS_MS : LOST_RESULTS_MS;
}

/**
 * Whether a check or monitor that worked is now unknown. For Prometheus alerts, `unknown` is only
 * the lowest severity.
 */
export function hasLostResults(condition: Condition): boolean {
  if (condition.severity !== 'unknown' || condition.neverWorked) return false;
  return ['check', 'monitor'].includes(sourceOf(condition));
}
