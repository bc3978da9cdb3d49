'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement, ReactNode } from 'react';
import { createContext, useContext } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { CountedSection, ProblemSummary } from '@/common/alerting/problem-summary';
import { usePausedAtMs } from '../_lib/live-store';
import { useAlertUpdates } from '../_lib/use-alert-updates';
import { useCheckUpdates } from '../_lib/use-check-updates';
import { counterOf } from './counter';

/** Results also become stale without an event. */
const REFRESH_MS = 10_000;

const Summary = createContext<ProblemSummary | undefined>(undefined);

/** Gives every counter and badge the same numbers at the same time. */
export function SummaryProvider({
  first,
  children,
}: {
  first: ProblemSummary;
  children: ReactNode;
}): ReactElement {
  const paused = usePausedAtMs() !== null;
  const { data, refetch } = useQuery(
    useTRPC().alerts.summary.queryOptions(undefined, {
      initialData: first,
      staleTime: REFRESH_MS,
      gcTime: 0,
      refetchInterval: paused ? false : REFRESH_MS,
      refetchOnWindowFocus: !paused,
    }),
  );
  useAlertUpdates(() => void refetch());
  useCheckUpdates(undefined, () => void refetch({ cancelRefetch: false }));
  return <Summary value={data}>{children}</Summary>;
}

/** `2 need attention, 1 silenced`, for the whole fleet. */
export function useAttentionText(section: CountedSection): string {
  return counterOf(useSummary().sections[section]).summary;
}

export function useSummary(): ProblemSummary {
  const summary = useContext(Summary);
  if (summary === undefined) throw new Error('useSummary needs a SummaryProvider');
  return summary;
}
