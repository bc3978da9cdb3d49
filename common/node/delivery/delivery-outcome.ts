import type { Threads } from '@/common/alerting/channels/channel-request';

/** What came of a message: taken, never to be taken as it is, or to be tried again. */
export interface DeliveryOutcome {
  readonly is: 'delivered' | 'refused' | 'failed';
  /** The receiver's response or the suggested fix, without secrets. */
  readonly response: string;
  /** When the receiver wants to be asked again. */
  readonly retryAfterMs?: number;
  /** Conversations that began with it: to be kept with the channel, and given to the next message. */
  readonly threads?: Threads;
}

/** Rarely enough that no mail server takes it for an attack on the account. */
const MEND_PAUSE_MS = 300_000;

/** The channel is misconfigured, so the message waits until it is fixed. */
export function misconfigured(response: string): DeliveryOutcome {
  return { is: 'failed', response, retryAfterMs: MEND_PAUSE_MS };
}
