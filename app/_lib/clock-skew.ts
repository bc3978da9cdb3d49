/** Smaller skew is ignored. */
const SKEW_MS_MIN = 1_500;

/**
 * Server time minus browser time. The server read its clock at an unknown moment between request
 * and response, so this is the smallest skew that fits: a slow response is not a clock difference.
 * @param requestMs browser time
 * @param responseMs browser time
 */
export function clockSkewMs(serverNowMs: number, requestMs: number, responseMs: number): number {
  const skewMs = serverNowMs - Math.min(Math.max(serverNowMs, requestMs), responseMs);
  return Math.abs(skewMs) < SKEW_MS_MIN ? 0 : Math.round(skewMs);
}
