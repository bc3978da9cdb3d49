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
const FRESH = { retry: false, staleTime: 10_000 };
const PARAMETERS = 'parameters.';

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
        const request = (text: string, of: string): Promise<readonly string[]> =>
          cache
            .fetchQuery(trpc.lab.complete.queryOptions({ nodeId, text, pack: of }, FRESH))
            .catch(() => []);
        // Requested separately, because the node does not have a pack that is only drafted.
        const mayBeParameter =
          pack !== '' && typed !== '' && PARAMETERS.startsWith(typed.slice(0, PARAMETERS.length));
        const [values, parameters, rows] = await Promise.all([
          request(typed.slice(0, LENGTH_MAX), ''),
          mayBeParameter ? request(PARAMETERS, pack) : [],
          cache
            .ensureQueryData(trpc.metrics.rows.queryOptions({ nodeId }, { retry: false }))
            .catch(() => []),
        ]);
        const help = new Map(rows.map((row) => [`collector.${row.path}`, row.help]));
        return [...values, ...parameters].map((label) => ({ label, help: help.get(label) ?? '' }));
      },
    }),
    [trpc, cache, functions, nodeId, pack],
  );
}
