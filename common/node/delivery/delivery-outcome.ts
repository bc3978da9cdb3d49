import type { Threads } from '@/common/alerting/channels/channel-request';

/** Delivery result: accepted, permanently rejected or retryable. */
export interface DeliveryOutcome {
  readonly is: 'delivered' | 'refused' | 'failed';
  /** The receiver's response or the suggested fix, without secrets. */
  readonly response: string;
  /** Retry delay requested by the receiver. */
  readonly retryAfterMs?: number;
  /** New threads, to store with the channel and pass to the next message. */
  readonly threads?: Threads;
}

/** Long enough that mail servers do not treat retries as a brute-force attack. */
const MISCONFIGURED_RETRY_MS = 300_000;

/** The channel is misconfigured, so the message waits until it is fixed. */
export function misconfigured(response: string): DeliveryOutcome {
  return { is: 'failed', response, retryAfterMs: MISCONFIGURED_RETRY_MS };
}
