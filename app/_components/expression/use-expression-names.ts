'use client';
import { useQueryClient } from '@tanstack/react-query';
import { useMemo } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { FunctionDoc } from '@/common/expression/function-table';

/** What an expression can refer to. */
export interface ExpressionNames {
  readonly functions: readonly FunctionDoc[];
  /** The node's paths for the typed text. Empty if the node does not respond. */
  paths(text: string): Promise<readonly { readonly label: string; readonly help: string }[]>;
}

const LENGTH_MAX = 200;
const FRESH_MS = 10_000;

export function useExpressionNames(
  functions: readonly FunctionDoc[],
  nodeId: string | undefined,
  pack: string,
): ExpressionNames {
  const trpc = useTRPC();
  const cache = useQueryClient();
  return useMemo(
    () => ({
      functions,
      async paths(typed) {
        if (nodeId === undefined) return [];
        const wanted = { nodeId, pack, text: typed.slice(0, LENGTH_MAX) };
        const [paths, rows] = await Promise.all([
          cache
            .fetchQuery(
              trpc.lab.complete.queryOptions(wanted, { retry: false, staleTime: FRESH_MS }),
            )
            .catch(() => []),
          cache
            .ensureQueryData(trpc.metrics.rows.queryOptions({ nodeId }, { retry: false }))
            .catch(() => []),
        ]);
        const help = new Map(rows.map((row) => [`collector.${row.path}`, row.help]));
        return paths.map((label) => ({ label, help: help.get(label) ?? '' }));
      },
    }),
    [trpc, cache, functions, nodeId, pack],
  );
}
