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
  const isFirst = JSON.stringify(query) === JSON.stringify(firstQuery);
  // The server has rejected the filter in the URL, so only "Try again" repeats it.
  const isRejected = isFirst && first === undefined;
  const { data, error, refetch, isPlaceholderData, isEnabled } = useQuery(
    trpc.checks.list.queryOptions(query, {
      ...(isFirst && first !== undefined ? { initialData: first } : {}),
      enabled: ({ state }) => !isRejected || state.data !== undefined,
      placeholderData: keepPreviousData,
      staleTime: REFRESH_MS,
      gcTime: REFRESH_MS,
      refetchInterval: paused ? false : REFRESH_MS,
      refetchOnWindowFocus: !paused,
    }),
  );
  const update = (): void => {
    if (isEnabled) void refetch();
  };
  useCheckUpdates(query.nodeId === undefined ? undefined : [query.nodeId], update);
  useAlertUpdates(update);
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
