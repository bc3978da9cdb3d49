/** Failures that are closer than this are a loop. */
export const LOOP_MS = 600_000;
/** A container that runs this long after a failure has recovered. */
export const STABLE_MS = 45_000;

/** Whether the last two failures are a loop, which ends after twice its interval. */
export function isLooping(lastMs: number, beforeMs: number | undefined, wallMs: number): boolean {
  const gapMs = beforeMs === undefined ? LOOP_MS : lastMs - beforeMs;
  return gapMs < LOOP_MS && wallMs - lastMs < Math.min(LOOP_MS, Math.max(STABLE_MS, 2 * gapMs));
}
