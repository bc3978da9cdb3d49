'use client';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { usePausableUpdates } from '@/app/_lib/use-pausable-updates';
import { useRefetch } from '@/app/_lib/use-refetch';
import type { NodeDetail, NodeRow } from '@/common/fleet/node';

const REFRESH_MS = 10_000;
/** Poll interval while an edit awaits the agent's confirmation. */
const AWAITING_MS = 1_000;

/** A node, server-rendered and then updated over the socket. */
export function useNode(first: NodeDetail) {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const paused = usePausedAtMs() !== null;
  const options = trpc.nodes.find.queryOptions(
    { nodeId: first.id },
    {
      initialData: first,
      staleTime: REFRESH_MS,
      gcTime: 0,
    },
  );
  const { data, refetch } = useQuery(options);
  useRefetch(refetch, !paused && refreshMs(data));
  useAlertUpdates(() => void refetch());
  const receive = usePausableUpdates<NodeRow>(
    ({ id }) => id,
    (rows) => {
      const latest = rows.findLast(({ id }) => id === first.id);
      cache.setQueryData(options.queryKey, (shown) => shown && { ...shown, ...latest });
    },
  );
  useSubscription(
    trpc.nodes.watch.subscriptionOptions(
      { nodeIds: [first.id] },
      { onData: (event) => receive(event.data) },
    ),
  );
  // Rows omit admission details, identity conflicts and key rotation.
  useSubscription(
    trpc.enrolment.watch.subscriptionOptions(
      { nodeId: first.id },
      { onData: () => void (paused || refetch()) },
    ),
  );
  return { node: data, refresh: () => void refetch() };
}

function refreshMs(node: NodeDetail | undefined): number {
  const awaits = node !== undefined && node.appliedRevision < node.desiredRevision;
  return awaits ? AWAITING_MS : REFRESH_MS;
}
