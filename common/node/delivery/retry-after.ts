import { textIn } from '@/common/alerting/channels/channel-request';
import { HOUR_MS } from '@/common/base/duration';
import type { Json } from '@/common/base/json';

/** Retry delay from the Retry-After header (RFC 9110 §10.2.3) or the response body. */
export function retryAfterMs(
  header: string | undefined,
  answer: Json,
  nowMs: number,
): number | undefined {
  const seconds =
    header ?? textIn(answer, 'retry_after') ?? textIn(answer, 'parameters', 'retry_after');
  const delayMs = [
    Number(seconds) * 1_000,
    header?.endsWith('GMT') ? Date.parse(header) - nowMs : Number.NaN,
    // Matrix
    Number(textIn(answer, 'retry_after_ms')),
  ].find((ms) => Number.isFinite(ms) && ms >= 0);
  return delayMs === undefined ? undefined : Math.min(delayMs, HOUR_MS);
}
