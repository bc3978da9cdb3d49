import type { ResultState } from '@/common/base/check-state';

/** Size of the result window, as in Nagios. */
export const FLAP_RESULTS = 21;

/** Two thresholds for hysteresis, using Nagios' defaults (`base/utils.c`). */
export const FLAP_BOUNDS = { flapHighPercent: 30, flapLowPercent: 20 } as const;

const WEIGHT_OLDEST = 0.75;
const WEIGHT_NEWEST = 1.25;

/**
 * Weighted percentage of state changes: 100 if each of 21 results differs from the previous one.
 * Weights run from 0.75 (oldest) to 1.25 (newest), as in Nagios' `base/flapping.c` and its flap
 * detection documentation.
 * @param recent oldest first; missing results count as unchanged
 */
export function changePercent(recent: readonly ResultState[]): number {
  const pairs = FLAP_RESULTS - 1;
  const first = FLAP_RESULTS - recent.length;
  let weighted = 0;
  for (let at = 1; at < recent.length; at++) {
    if (recent[at] === recent[at - 1]) continue;
    const place = first + at - 1;
    weighted += WEIGHT_OLDEST + (place * (WEIGHT_NEWEST - WEIGHT_OLDEST)) / (pairs - 1);
  }
  return (100 * weighted) / pairs;
}
