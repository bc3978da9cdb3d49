'use client';

import { useQuery } from '@tanstack/react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPCClient } from '@/app/_lib/trpc';
import { REPORT_INTERVAL_MS } from '@/common/fleet/node';
import type { SeriesSelector } from '@/common/metrics/range';
import type { VitalsHistory } from './vitals-history';
import { vitalsHistory } from './vitals-history';

const HISTORY_MS = 15 * 60_000;

/** A node's last 15 minutes, one bucket per report; undefined while loading. */
export function useVitalsHistory(
  nodeId: string,
  select: readonly SeriesSelector[],
  refreshMs: number,
  isWanted = true,
): VitalsHistory | undefined {
  const api = useTRPCClient();
  const paused = usePausedAtMs() !== null;
  const { data } = useQuery({
    queryKey: ['vitals-history', nodeId, select],
    queryFn: async ({ signal }) => {
      const toMs = shownNowMs();
      const span = { fromMs: toMs - HISTORY_MS, toMs, points: HISTORY_MS / REPORT_INTERVAL_MS };
      return vitalsHistory(
        await api.metrics.range.query({ nodeId, ...span, select: [...select] }, { signal }),
      );
    },
    enabled: isWanted,
    refetchInterval: paused ? false : refreshMs,
  });
  return data;
}
