'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { MINUTE_MS } from '@/common/base/duration';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { spanOf, type TimeRange } from './time-range';

const REFRESH_MS = 15_000;
const NODES_MAX = 100;
const NONE: readonly TimelineEntry[] = [];

/**
 * Changes that may affect the nodes' charts, oldest first: pushes, restarts, runs, groups and
 * silences. All charts on a page share the query.
 */
export function useChanges(
  nodeIds: readonly string[],
  time: TimeRange,
  isWanted = true,
): readonly TimelineEntry[] {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const fromMs = useNow((nowMs) => minuteOf(spanOf(time, nowMs).fromMs));
  const toMs = useNow((nowMs) => minuteOf(spanOf(time, nowMs).toMs) + MINUTE_MS);
  const { data = NONE } = useQuery(
    trpc.timeline.changes.queryOptions(
      { nodeIds: nodeIds.slice(0, NODES_MAX), fromMs, toMs },
      {
        enabled: isWanted,
        placeholderData: keepPreviousData,
        staleTime: REFRESH_MS,
        gcTime: MINUTE_MS,
        refetchInterval: paused || time.kind === 'fixed' ? false : REFRESH_MS,
      },
    ),
  );
  return data;
}

function minuteOf(atMs: number): number {
  return Math.max(0, Math.floor(atMs / MINUTE_MS) * MINUTE_MS);
}
