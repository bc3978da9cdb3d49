import type { Threads } from '@/common/alerting/channels/channel-request';

/** Delivery result: accepted, permanently rejected or retryable. */
export interface DeliveryOutcome {
  readonly is: 'delivered' | 'refused' | 'failed';
  /** The receiver's response or the suggested fix, without secrets. */
  readonly response: string;
  /** The minimum delay before a retry. */
  readonly retryAfterMs?: number;
  /** The receiver does not need that delay, so a new alert may shorten it. */
  readonly mayRetryEarly?: boolean;
  /** New threads, to store with the channel and pass to the next message. */
  readonly threads?: Threads;
}

const MISCONFIGURED_RETRY_MS = 300_000;

/** The channel is misconfigured, so the message waits until it is fixed. */
export function misconfigured(response: string): DeliveryOutcome {
  return { is: 'failed', response, retryAfterMs: MISCONFIGURED_RETRY_MS, mayRetryEarly: true };
}
