'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { spanOf, type TimeRange } from '@/app/_components/chart/time-range';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { Explored, NodeChoice } from '@/common/metrics/explore';

const REFRESH_MS_MIN = 10_000;
const REFRESH_MS_MAX = 300_000;

export interface ExploredQuery extends NodeChoice {
  readonly targets: readonly string[];
  readonly time: TimeRange;
  /** Offset back from the displayed range. */
  readonly shiftMs?: number;
  readonly isWanted?: boolean;
}

export interface ExploredResponse {
  /** Keeps the previous result while loading. */
  readonly explored: Explored | undefined;
  readonly error: Error | undefined;
  readonly retry: () => void;
}

/** Series across nodes, refetched as time advances. */
export function useExplored(query: ExploredQuery): ExploredResponse {
  const { targets, time, shiftMs = 0, isWanted = true, group, nodeId } = query;
  const trpc = useTRPC();
  const everyMs = time.kind === 'fixed' ? REFRESH_MS_MIN : refreshOf(time.durationMs);
  const endMs = useNow((nowMs) => Math.ceil(spanOf(time, nowMs).toMs / everyMs) * everyMs);
  const { fromMs, toMs } = spanOf(time, endMs);
  const { data, error, refetch } = useQuery(
    trpc.metrics.chart.queryOptions(
      { targets: [...targets], group, nodeId, fromMs: fromMs - shiftMs, toMs: toMs - shiftMs },
      {
        enabled: isWanted && targets.length > 0,
        placeholderData: keepPreviousData,
        staleTime: Infinity,
        gcTime: 30_000,
        trpc: { abortOnUnmount: true },
      },
    ),
  );
  return {
    explored: data,
    error: error === null ? undefined : new Error(error.message),
    retry: () => void refetch(),
  };
}

function refreshOf(durationMs: number): number {
  return Math.min(REFRESH_MS_MAX, Math.max(REFRESH_MS_MIN, durationMs / 360));
}
