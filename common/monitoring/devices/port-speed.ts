/** Beyond any link or aggregate. Some devices report bit/s where Mbit/s is expected. */
export const SPEED_MBPS_MAX = 8_000_000;

/** The 32-bit `ifSpeed` stops here on a faster port, and some devices derive `ifHighSpeed` from it. */
const SATURATED_MBPS = 2 ** 32 / 1e6;

/** @returns null for a speed that no port has */
export function plausibleSpeed(speedMbps: number | null): number | null {
  if (speedMbps === null || speedMbps <= 0 || speedMbps > SPEED_MBPS_MAX) return null;
  return Math.abs(speedMbps - SATURATED_MBPS) < 1 ? null : speedMbps;
}

/** Allows for devices that update their counters only every few seconds. */
const USAGE_PERCENT_MAX = 120;

/**
 * Traffic as a share of the speed.
 * @returns null also far above the speed, which virtual ports understate
 */
export function usagePercent(
  bytesPerSecond: number | null,
  speedMbps: number | null,
): number | null {
  if (bytesPerSecond === null || !speedMbps) return null;
  const percent = (100 * 8 * bytesPerSecond) / (speedMbps * 1e6);
  return percent > USAGE_PERCENT_MAX ? null : Math.min(100, percent);
}
