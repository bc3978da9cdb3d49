import { z } from 'zod';

/** The stored state of the clock by which data expires. */
export const retentionTime = z.object({
  trustedMs: z.number(),
  /** The wall clock minus `trustedMs`; 0 while the wall clock is trusted. */
  gapMs: z.number(),
  /** The running time since the gap appeared. */
  heldMs: z.number(),
});

export type RetentionTime = z.infer<typeof retentionTime>;

/** Smaller differences between clocks are ignored. */
export const TOLERANCE_MS = 600_000;
/** The time for an operator to correct a wrong clock. */
const HOLD_MS_MAX = 7 * 86_400_000;

export function retentionTimeAt(trustedMs: number): RetentionTime {
  return { trustedMs, gapMs: 0, heldMs: 0 };
}

/**
 * Downtime cannot be distinguished from a wrong clock. After either, data ages only by running
 * time, until the program has run for as long as the gap, or for seven days.
 * @param runningMs monotonic time since `before`, excluding downtime
 */
export function advanceRetentionTime(
  before: RetentionTime,
  wallMs: number,
  runningMs: number,
): RetentionTime {
  const trustedMs = before.trustedMs + Math.round(runningMs);
  const gapMs = wallMs - trustedMs;
  // Restarts widen a gap a little, and must not postpone its end forever.
  const isSameGap = Math.abs(gapMs - before.gapMs) < Math.abs(before.gapMs);
  const heldMs = isSameGap ? before.heldMs + runningMs : 0;
  const sizeMs = Math.abs(gapMs);
  const isTrusted = sizeMs <= TOLERANCE_MS || heldMs >= Math.min(sizeMs, HOLD_MS_MAX);
  return isTrusted ? retentionTimeAt(wallMs) : { trustedMs, gapMs, heldMs };
}
