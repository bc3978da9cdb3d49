'use client';
import { useConnection } from './live-store';
import { useRunningNow } from './now';

/** Brief disconnections are not reported. */
const WARN_AFTER_MS = 2_000;

/** Whether the server has been unreachable long enough to warn the user. */
export function useConnectionLost(): boolean {
  const { state, sinceMs } = useConnection();
  return useRunningNow((nowMs) => state === 'lost' && nowMs - sinceMs >= WARN_AFTER_MS);
}
