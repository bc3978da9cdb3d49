'use client';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useTRPC } from './trpc';
import { usePausableUpdates } from './use-pausable-updates';

/**
 * Subscribes to incident, silence, channel and route changes. Changes while paused trigger one call
 * on resume.
 */
export function useAlertUpdates(onUpdate: () => void): void {
  const trpc = useTRPC();
  const receive = usePausableUpdates<readonly string[]>(
    () => '',
    () => onUpdate(),
  );
  useSubscription(trpc.alerts.watch.subscriptionOptions(undefined, { onData: receive }));
}
