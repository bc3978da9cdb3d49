'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useCallback, useEffect, useMemo, useState } from 'react';
import { shownNowMs, useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { usePausableUpdates } from '@/app/_lib/use-pausable-updates';
import type { LiveSamples, Range } from '@/common/metrics/range';
import type { ChartSpec } from './chart-series';
import { mergeDetail, missingDetail } from './merge-detail';
import { mergeLive } from './merge-live';
import { rangeRequest } from './range-request';
import type { TimeRange } from './time-range';

/** Maximum series selectors per node request. */
const SELECTORS_MAX = 8;

/**
 * At raw resolution, fetches samples missing on the server from the node. Gaps remain if it does
 * not respond.
 */
function useNodeDetail(query: ChartQuery, range: Range | undefined): Range | undefined {
  const { nodeId, spec, time, intervalMs, seen } = query;
  const trpc = useTRPC();
  const span = useMemo(
    () =>
      range && time.kind === 'fixed' ? missingDetail(range, intervalMs, shownNowMs()) : undefined,
    [range, time, intervalMs],
  );
  const { fromMs, toMs } = span ?? { fromMs: 0, toMs: 0 };
  const { data } = useQuery(
    trpc.metrics.detail.queryOptions(
      { nodeId, select: spec.select.slice(0, SELECTORS_MAX), fromMs, toMs },
      { enabled: seen && span !== undefined, staleTime: Infinity, gcTime: 60_000, retry: false },
    ),
  );
  return useMemo(
    () => (range && span && data ? mergeDetail(range, data) : range),
    [range, span, data],
  );
}

const LIVE_MAX = 2_000;

export interface ChartQuery {
  readonly nodeId: string;
  readonly spec: ChartSpec;
  readonly time: TimeRange;
  readonly intervalMs: number;
  /** Invisible charts do not fetch. */
  readonly seen: boolean;
}

export interface ChartData {
  /** Keeps the previous range while loading; undefined before the first response. */
  readonly range: Range | undefined;
  /** Whether some samples came from the node instead of the server. */
  readonly isFromNode: boolean;
  readonly error: Error | undefined;
  readonly retry: () => void;
}

/** Chart data, fetched periodically and updated by live samples. */
export function useChartData({ nodeId, spec, time, intervalMs, seen }: ChartQuery): ChartData {
  const trpc = useTRPC();
  const request = useRangeRequest(time, intervalMs);
  const { data, error, refetch } = useQuery(
    trpc.metrics.range.queryOptions(
      { nodeId, select: [...spec.select], ...request },
      { enabled: seen, placeholderData: keepPreviousData, staleTime: Infinity, gcTime: 60_000 },
    ),
  );
  const retry = useCallback(() => void refetch(), [refetch]);
  const live = useLiveSamples({ nodeId, spec, time, intervalMs, seen }, data);
  const current = useMemo(
    () => data && mergeLive(data, live, intervalMs),
    [data, live, intervalMs],
  );
  const range = useNodeDetail({ nodeId, spec, time, intervalMs, seen }, current);
  const fault = useMemo(() => (error === null ? undefined : new Error(error.message)), [error]);
  return {
    range,
    isFromNode: range !== current,
    error: fault,
    retry,
  };
}

/** Changes the request only when it no longer covers the range. */
export function useRangeRequest(time: TimeRange, intervalMs: number) {
  const text = useNow((nowMs) => JSON.stringify(rangeRequest(time, nowMs, intervalMs)));
  return useMemo(() => JSON.parse(text) as ReturnType<typeof rangeRequest>, [text]);
}

/** Samples since the last response. Keeps the most recent ones, which the response may lack. */
function useLiveSamples({ nodeId, spec, time, intervalMs, seen }: ChartQuery, answer?: Range) {
  const trpc = useTRPC();
  const [live, setLive] = useState<readonly LiveSamples[]>([]);
  const receive = usePausableUpdates<LiveSamples>(
    ({ atMs, values }) => `${atMs} ${values[0]?.seriesId}`,
    (arrived) => setLive((held) => [...held, ...arrived].slice(-LIVE_MAX)),
  );
  useSubscription(
    trpc.metrics.watch.subscriptionOptions(
      { nodeId, select: [...spec.select] },
      { enabled: seen && time.kind === 'last', onData: (event) => receive(event.data) },
    ),
  );
  useEffect(() => {
    if (answer === undefined) return;
    setLive((held) => {
      const newestMs = held.at(-1)?.atMs ?? 0;
      return held.filter(({ atMs }) => atMs > newestMs - 2 * intervalMs);
    });
  }, [answer, intervalMs]);
  return live;
}
