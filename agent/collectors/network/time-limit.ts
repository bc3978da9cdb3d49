import { setMaxListeners } from 'node:events';

/**
 * Aborts with the run or after a shorter timeout, so that a hung service is not reported as a hung
 * collector. `AbortSignal.any` is unsuitable: Node.js 20 holds its sources weakly and can collect
 * the timeout.
 */
export function timeLimit(signal: AbortSignal, limitMs: number): AbortSignal {
  const controller = new AbortController();
  // There is one listener per request in flight, and callers limit those.
  setMaxListeners(0, signal, controller.signal);
  const giveUp = () => controller.abort();
  AbortSignal.timeout(limitMs).addEventListener('abort', giveUp, { once: true });
  signal.addEventListener('abort', giveUp, { once: true });
  if (signal.aborted) giveUp();
  return controller.signal;
}
