'use client';
import { useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { FunctionDoc } from '@/common/expression/function-table';

const FRESH_MS = 60_000;

/**
 * Built-in functions, plus the node's pack functions once fetched. If the node is offline or
 * refuses the request, only built-ins are returned.
 */
export function useFunctions(
  ofLanguage: readonly FunctionDoc[],
  nodeId: string | undefined,
): readonly FunctionDoc[] {
  const trpc = useTRPC();
  const { data } = useQuery(
    trpc.lab.functions.queryOptions(
      { nodeId: nodeId ?? '' },
      { enabled: nodeId !== undefined, retry: false, staleTime: FRESH_MS },
    ),
  );
  return useMemo(() => [...ofLanguage, ...(data ?? [])], [ofLanguage, data]);
}
