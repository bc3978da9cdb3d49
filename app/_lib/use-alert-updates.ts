'use client';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useTRPC } from './trpc';
import { usePausableUpdates } from './use-pausable-updates';

/**
 * Calls when incidents, silences, channels or routes changed; what happens while the page is paused
 * is one call when it goes on.
 */
export function useAlertUpdates(onUpdate: () => void): void {
  const trpc = useTRPC();
  const receive = usePausableUpdates<readonly string[]>(
    () => '',
    () => onUpdate(),
  );
  useSubscription(trpc.alerts.watch.subscriptionOptions(undefined, { onData: receive }));
}
