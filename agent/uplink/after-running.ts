import type { Cancel, Clock } from '@/common/base/clock';

const STEP_MS = 1_000;
/** A timer later than this means that the agent was paused. */
const LATE_MS = 250;

/**
 * Calls back once the agent has run for `delayMs`. A pause counts as one second, however long it
 * is, so a starved agent reads the response that waits in its socket before it gives up.
 */
export function afterRunning(clock: Clock, delayMs: number, callback: () => void): Cancel {
  let cancel: Cancel;
  const wait = (leftMs: number): void => {
    const stepMs = Math.min(leftMs, STEP_MS);
    const dueMs = clock.nowMs() + stepMs;
    cancel = clock.after(stepMs, () => {
      if (leftMs > STEP_MS) wait(leftMs - STEP_MS);
      // Timers run before sockets are read, so a pause in the last step needs one more.
      else if (clock.nowMs() - dueMs > LATE_MS) cancel = clock.after(STEP_MS, callback);
      else callback();
    });
  };
  wait(delayMs);
  return () => cancel();
}
