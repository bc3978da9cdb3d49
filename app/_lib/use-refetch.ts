'use client';
import { useEffect } from 'react';

/**
 * Asks again every so often, for a query that a subscription writes to as well. The query's own
 * `refetchInterval` begins anew with each row that arrives, and in a fleet never ends.
 * @param everyMs `false` while it is not to ask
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
