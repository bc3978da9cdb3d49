'use client';
import { useQuery } from '@tanstack/react-query';
import type { NodeRow } from '@/common/fleet/node';
import { useTRPC } from './trpc';

/** @param wanted the node ID from the URL; defaults to the first node */
export function useChosenNode(
  nodes: readonly NodeRow[],
  wanted: string | null,
): NodeRow | undefined {
  const known = nodes.find(({ id }) => id === wanted);
  const trpc = useTRPC();
  const { data } = useQuery(
    trpc.nodes.find.queryOptions(
      { nodeId: wanted ?? '' },
      { enabled: wanted !== null && wanted !== '' && known === undefined, retry: false },
    ),
  );
  return known ?? data ?? nodes[0];
}
