'use client';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useCallback, useEffect, useRef } from 'react';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { usePausableUpdates } from '@/app/_lib/use-pausable-updates';
import { useRefetch } from '@/app/_lib/use-refetch';
import { needsAttention } from '@/common/base/health';
import type { NodeRow, Overview } from '@/common/fleet/node';
import { currentHealth } from '@/common/fleet/node-health';
import { mergeRows } from './merge-rows';

/** Rows arrive over the socket. Other changes, such as removed nodes, are polled. */
const REFRESH_MS = 10_000;

/** The fleet, server-rendered and then updated over the socket. Its nodes have their current health. */
export function useFleet(first: Overview): Overview {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const paused = usePausedAtMs() !== null;
  const { queryKey, ...options } = trpc.nodes.overview.queryOptions(undefined, {
    initialData: first,
    staleTime: REFRESH_MS,
    // Start each visit from fresh server-rendered data.
    gcTime: 0,
    refetchOnWindowFocus: !paused,
  });
  const { data, refetch } = useQuery({ ...options, queryKey });
  useRefetch(refetch, !paused && REFRESH_MS);
  useAlertUpdates(() => void refetch());
  const nowMs = useNow((ms) => ms);
  const nodes = data.nodes.map((node) => {
    const health = currentHealth(node, nowMs);
    return health.state === node.health.state ? node : { ...node, health };
  });
  // Keeps the list of problems in step with the nodes.
  const failing = nodes.filter(({ health }) => needsAttention(health)).length;
  const listed = useRef(failing);
  useEffect(() => {
    if (failing !== listed.current) void refetch({ cancelRefetch: false });
    listed.current = failing;
  }, [failing, refetch]);

  const apply = useCallback(
    (rows: readonly NodeRow[]) => {
      cache.setQueryData(queryKey, (shown) => {
        if (shown === undefined) return undefined;
        // For a partial list, the server decides which nodes are included.
        const ids = new Set(shown.nodes.map(({ id }) => id));
        const wanted = shown.leftOut === 0 ? rows : rows.filter(({ id }) => ids.has(id));
        return { ...shown, nodes: mergeRows(shown.nodes, wanted) };
      });
    },
    [cache, queryKey],
  );
  const receive = usePausableUpdates<NodeRow>(({ id }) => id, apply);
  const watched = data.leftOut === 0 ? {} : { nodeIds: data.nodes.map(({ id }) => id) };
  useSubscription(
    trpc.nodes.watch.subscriptionOptions(watched, { onData: (event) => receive(event.data) }),
  );
  return { ...data, nodes };
}
