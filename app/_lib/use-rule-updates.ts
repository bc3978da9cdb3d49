'use client';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useTRPC } from './trpc';
import { usePausableUpdates } from './use-pausable-updates';

/**
 * Calls when a rule stands otherwise, on the given nodes or on any; what happens while the page is
 * paused is one call when it goes on.
 */
export function useRuleUpdates(nodeIds: readonly string[] | undefined, onUpdate: () => void): void {
  const trpc = useTRPC();
  const receive = usePausableUpdates<readonly string[]>(
    () => '',
    () => onUpdate(),
  );
  const input = nodeIds === undefined ? {} : { nodeIds: [...nodeIds] };
  useSubscription(trpc.compliance.watch.subscriptionOptions(input, { onData: receive }));
}
