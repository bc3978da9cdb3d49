'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { useStableRows } from '@/app/_lib/use-stable-rows';
import type { IncidentQuery } from '@/common/alerting/alert-query';
import type { IncidentRow, OpenIncidentPage } from '@/common/alerting/incident';

/** Poll, because acknowledgements can expire without an event. */
const REFRESH_MS = 15_000;

interface OpenAlertsQuery {
  readonly query: IncidentQuery;
  readonly first: OpenIncidentPage | undefined;
  readonly firstQuery: IncidentQuery;
  readonly held: boolean;
}

/** A page of open alerts, refetched on changes. */
export function useOpenAlerts({ query, first, firstQuery, held }: OpenAlertsQuery) {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const of = JSON.stringify(query);
  const isFirst = first !== undefined && of === JSON.stringify(firstQuery);
  const { data, error, refetch, isPlaceholderData } = useQuery(
    trpc.alerts.list.queryOptions(query, {
      ...(isFirst ? { initialData: first } : {}),
      placeholderData: keepPreviousData,
      staleTime: REFRESH_MS,
      gcTime: REFRESH_MS,
      refetchInterval: paused ? false : REFRESH_MS,
      refetchOnWindowFocus: !paused,
    }),
  );
  useAlertUpdates(() => void refetch());
  const page = data ?? first;
  const rows = useStableRows({ rows: page?.rows ?? [], idOf, held, of });
  return {
    /** Keeps the previous page while loading; undefined if none has loaded. */
    page: page === undefined ? undefined : { ...page, rows },
    isOld: isPlaceholderData || data === undefined,
    error: error?.message,
    refresh: () => void refetch(),
  };
}

const idOf = ({ id }: IncidentRow) => id;
