'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { useStableRows } from '@/app/_lib/use-stable-rows';
import type { CheckQuery } from '@/common/monitoring/check-query';
import type { CheckPage, CheckRow } from '@/common/monitoring/check-view';

/** Poll, because nodes go stale without an event. */
const REFRESH_MS = 10_000;

export interface ChecksQuery {
  readonly query: CheckQuery;
  readonly first: CheckPage | undefined;
  readonly firstQuery: CheckQuery;
  /** Keeps the row order while the pointer is over the list. */
  readonly held: boolean;
}

export interface ChecksData {
  /** Keeps the previous page while loading; undefined if none has loaded. */
  readonly page: CheckPage | undefined;
  readonly isOld: boolean;
  readonly error: string | undefined;
  readonly refresh: () => void;
}

/** A page of checks, refetched on changes. */
export function useChecks({ query, first, firstQuery, held }: ChecksQuery): ChecksData {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const isFirst = first !== undefined && JSON.stringify(query) === JSON.stringify(firstQuery);
  const { data, error, refetch, isPlaceholderData } = useQuery(
    trpc.checks.list.queryOptions(query, {
      ...(isFirst ? { initialData: first } : {}),
      placeholderData: keepPreviousData,
      staleTime: REFRESH_MS,
      gcTime: REFRESH_MS,
      refetchInterval: paused ? false : REFRESH_MS,
      refetchOnWindowFocus: !paused,
    }),
  );
  useCheckUpdates(query.nodeId === undefined ? undefined : [query.nodeId], () => void refetch());
  useAlertUpdates(() => void refetch());
  const page = data ?? first;
  const rows = useStableRows({ rows: page?.rows ?? [], idOf, held, of: JSON.stringify(query) });
  return {
    page: page === undefined ? undefined : { ...page, rows },
    isOld: isPlaceholderData || data === undefined,
    error: error?.message,
    refresh: () => void refetch(),
  };
}

export function idOf({ nodeId, check }: CheckRow): string {
  return `${nodeId} ${check}`;
}
