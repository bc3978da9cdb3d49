'use client';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useTRPC } from './trpc';
import { usePausableUpdates } from './use-pausable-updates';

/**
 * Calls when groups, detectors or roles changed, of the given nodes or of all; what happens while the
 * page is paused is one call when it goes on.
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
