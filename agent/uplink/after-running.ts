import type { Cancel, Clock } from '@/common/base/clock';

const STEP_MS = 1_000;

/**
 * Calls back once the agent has run for `delayMs`. A pause counts as one second, however long it
 * is, so a starved agent reads the response that waits in its socket before it gives up.
 */
export function afterRunning(clock: Clock, delayMs: number, callback: () => void): Cancel {
  let cancel: Cancel;
  const wait = (leftMs: number): void => {
    const next = leftMs > STEP_MS ? () => wait(leftMs - STEP_MS) : callback;
    cancel = clock.after(Math.min(leftMs, STEP_MS), next);
  };
  wait(delayMs);
  return () => cancel();
}
