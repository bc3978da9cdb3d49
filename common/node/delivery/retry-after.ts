import { textIn } from '@/common/alerting/channels/channel-request';
import type { Json } from '@/common/base/json';

const HOUR_MS = 3_600_000;

/** How long a receiver wants to be left alone: by the header (RFC 9110 §10.2.3), or as its answer says. */
export function retryAfterMs(headers: Headers, answer: Json): number | undefined {
  const told =
    headers.get('retry-after') ??
    textIn(answer, 'retry_after') ??
    textIn(answer, 'parameters', 'retry_after');
  const seconds = Number(told ?? Number.NaN);
  // A date is rare, and then the usual time is as good.
  return Number.isFinite(seconds) && seconds >= 0 ? Math.min(seconds * 1_000, HOUR_MS) : undefined;
}
