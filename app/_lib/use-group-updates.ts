'use client';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useTRPC } from './trpc';
import { usePausableUpdates } from './use-pausable-updates';

/**
 * Subscribes to group, detector and role changes on the given nodes or all. Changes while paused
 * trigger one call on resume.
 */
export function useGroupUpdates(
  nodeIds: readonly string[] | undefined,
  onUpdate: () => void,
): void {
  const trpc = useTRPC();
  const receive = usePausableUpdates<readonly string[]>(
    () => '',
    () => onUpdate(),
  );
  const input = nodeIds === undefined ? {} : { nodeIds: [...nodeIds] };
  useSubscription(trpc.groups.watch.subscriptionOptions(input, { onData: receive }));
}
