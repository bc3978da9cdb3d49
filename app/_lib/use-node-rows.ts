'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { NodeRow } from '@/common/fleet/node';
import { usePausedAtMs } from './live-store';
import { useTRPC } from './trpc';

const REFRESH_MS = 10_000;

/** The current rows of up to 200 nodes by ID, for lists that show their health. */
export function useNodeRows(ids: string[]): ReadonlyMap<string, NodeRow> {
  const { data } = useQuery(
    useTRPC().nodes.list.queryOptions(
      { ids, pageSize: 200 },
      {
        enabled: ids.length > 0,
        placeholderData: keepPreviousData,
        gcTime: 0,
        refetchInterval: usePausedAtMs() === null && REFRESH_MS,
      },
    ),
  );
  return new Map(data?.rows.map((row) => [row.id, row]));
}
