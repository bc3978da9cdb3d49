import type { Cancel, Clock } from '@/common/base/clock';
import type { Transport } from './transport';

/** A timer later than this means that the agent was paused or starved of CPU. */
const LATE_MS = 250;
/** Maximum waits for a lagging transport, so that a flood cannot stop failure detection. */
const WAITS_MAX = 3;

interface Patience {
  readonly clock: Clock;
  readonly transport: Pick<Transport, 'isBehind'>;
  readonly graceMs: number;
  /** Called on each delay. */
  readonly onLate: () => void;
}

/**
 * Calls back after `delayMs`. If the timer fires late or the transport lags, the packet that would
 * cancel it may be unread in a socket, so it first waits another `graceMs`.
 */
export function lagAwareTimer(
  { clock, transport, graceMs, onLate }: Patience,
  delayMs: number,
  callback: () => void,
): Cancel {
  let cancel: Cancel = () => {};
  let waits = 0;
  const arm = (waitMs: number): void => {
    const dueMs = clock.nowMs() + waitMs;
    cancel = clock.after(waitMs, () => {
      const isLate = clock.nowMs() - dueMs > LATE_MS;
      const isUnread = isLate || (transport.isBehind() && ++waits <= WAITS_MAX);
      if (!isUnread || graceMs === 0) return callback();
      onLate();
      arm(graceMs);
    });
  };
  arm(delayMs);
  return () => cancel();
}
