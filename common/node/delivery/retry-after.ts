import { textIn } from '@/common/alerting/channels/channel-request';
import { HOUR_MS } from '@/common/base/duration';
import type { Json } from '@/common/base/json';

/** Retry delay from the Retry-After header (RFC 9110 §10.2.3) or the response body. */
export function retryAfterMs(header: string | undefined, answer: Json): number | undefined {
  const text =
    header ?? textIn(answer, 'retry_after') ?? textIn(answer, 'parameters', 'retry_after');
  const seconds = Number(text ?? Number.NaN);
  // HTTP dates are rare, and fall back to the default delay.
  return Number.isFinite(seconds) && seconds >= 0 ? Math.min(seconds * 1_000, HOUR_MS) : undefined;
}
