'use client';

import { useQuery } from '@tanstack/react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import type { MonitorRow } from '@/common/monitoring/monitor-view';

const REFRESH_MS = 3_000;

export function useMonitors(first: readonly MonitorRow[]): readonly MonitorRow[] {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const options = {
    initialData: [...first],
    gcTime: 0,
    refetchInterval: paused ? (false as const) : REFRESH_MS,
  };
  return useQuery(trpc.monitors.list.queryOptions(undefined, options)).data;
}
