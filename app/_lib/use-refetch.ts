'use client';
import { useEffect } from 'react';

/**
 * Polls a query that a subscription also writes to. `refetchInterval` restarts on every write, so
 * in a fleet it would never fire.
 * @param everyMs `false` disables polling
 */
export function useRefetch(
  refetch: (options: { cancelRefetch: boolean }) => Promise<unknown>,
  everyMs: number | false,
): void {
  useEffect(() => {
    if (everyMs === false) return;
    const ask = () => document.hidden || void refetch({ cancelRefetch: false });
    const timer = setInterval(ask, everyMs);
    return () => clearInterval(timer);
  }, [refetch, everyMs]);
}
