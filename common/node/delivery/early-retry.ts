import { isWorse } from '@/common/alerting/alert';
import type { AlertMessage } from '@/common/alerting/alert-message';
import type { DeliveryOutcome } from './delivery-outcome';

/** Keeps an alert storm from overloading a failing service. */
const SPACING_MS = 30_000;

/** How long after a failed attempt a new alert may cause the next one, ahead of the backoff. */
export function earlyRetryMs({ retryAfterMs = 0, mayRetryEarly }: DeliveryOutcome): number {
  return Math.max(SPACING_MS, mayRetryEarly ? 0 : retryAfterMs);
}

/** No regular step of the backoff exceeds the time since the first attempt by this much. */
const STEP_MARGIN_MS = 90_000;

/** Keeps early retries, which count as attempts, from lengthening the backoff. */
export function cappedPauseMs(pauseMs: number, failingMs: number): number {
  return Math.min(pauseMs, Math.max(0, failingMs) + STEP_MARGIN_MS);
}

/** Identifies the new and worsened problems in a message. */
export function newProblemsOf({ incidents }: AlertMessage): readonly string[] {
  return incidents.flatMap(({ id, changes }) =>
    changes
      .filter(({ from, to, isGone }) => !isGone && isWorse(to, from))
      .map(({ nodeName, check, item, to }) => JSON.stringify([id, nodeName, check, item, to])),
  );
}
