'use client';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useCallback, useEffect, useRef } from 'react';
import { useSummary } from '@/app/_components/problem-summary';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { shownNowMs, useNow } from '@/app/_lib/now';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { usePausableUpdates } from '@/app/_lib/use-pausable-updates';
import { useRefetch } from '@/app/_lib/use-refetch';
import { needsAttention } from '@/common/base/health';
import type { NodeRow, Overview } from '@/common/fleet/node';
import { currentHealth } from '@/common/fleet/node-health';
import type { OverviewQuery } from '@/common/fleet/node-query';
import { mergeRows } from './merge-rows';

/** Rows arrive over the socket. Other changes, such as removed nodes, are polled. */
const REFRESH_MS = 10_000;
/** An older page comes from the browser's history. */
const FIRST_AGE_MS_MAX = 3_000;
/** All views share one cache entry, so that a change of view never brings back older data. */
const QUERY_KEY = ['overview'];

/** What the server rendered. */
export interface FirstOverview {
  /** An `Overview`. React serialises one string far faster than the fields of many nodes. */
  readonly json: string;
  readonly query: OverviewQuery;
  readonly readMs: number;
}

interface LoadedOverview extends Overview {
  /** Its query, as JSON. */
  readonly loadedFor: string;
}

function useOverview(first: FirstOverview, query: OverviewQuery) {
  const api = useTRPCClient();
  const paused = usePausedAtMs() !== null;
  const wanted = JSON.stringify(query);
  const { data, refetch } = useQuery({
    queryKey: QUERY_KEY,
    queryFn: async ({ signal }): Promise<LoadedOverview> => ({
      ...(await api.nodes.overview.query(query, { signal })),
      loadedFor: wanted,
    }),
    initialData: (): LoadedOverview => ({
      ...(JSON.parse(first.json) as Overview),
      loadedFor: JSON.stringify(first.query),
    }),
    staleTime: REFRESH_MS,
    // Start each visit from fresh server-rendered data.
    gcTime: 0,
    refetchOnWindowFocus: !paused,
  });
  useRefetch(refetch, !paused && REFRESH_MS);
  useEffect(() => {
    if (shownNowMs() - first.readMs > FIRST_AGE_MS_MAX) void refetch();
  }, [first.readMs, refetch]);
  // A complete list serves every view.
  const missing = data.leftOut > 0 && data.loadedFor !== wanted ? wanted : undefined;
  useEffect(() => {
    if (missing !== undefined) void refetch();
  }, [missing, refetch]);
  return { data, refetch };
}

/** The fleet, server-rendered and then updated over the socket. Its nodes have their current health. */
export function useFleet(first: FirstOverview, query: OverviewQuery): Overview {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const { data, refetch } = useOverview(first, query);
  useAlertUpdates(() => void refetch());
  const nowMs = useNow((ms) => ms);
  const nodes = data.nodes.map((node) => {
    const health = currentHealth(node, nowMs);
    return health.state === node.health.state ? node : { ...node, health };
  });
  // Keeps the list of problems in step with the nodes. The counters include those not listed.
  const { sections } = useSummary();
  const failing = JSON.stringify([
    nodes.filter(({ health }) => needsAttention(health)).length,
    data.leftOut > 0 && sections.nodes,
  ]);
  const listed = useRef(failing);
  useEffect(() => {
    if (failing !== listed.current) void refetch({ cancelRefetch: false });
    listed.current = failing;
  }, [failing, refetch]);

  const apply = useCallback(
    (rows: readonly NodeRow[]) => {
      cache.setQueryData<LoadedOverview>(QUERY_KEY, (shown) => {
        if (shown === undefined) return undefined;
        // For a partial list, the server decides which nodes are included.
        const ids = new Set(shown.nodes.map(({ id }) => id));
        const wanted = shown.leftOut === 0 ? rows : rows.filter(({ id }) => ids.has(id));
        return { ...shown, nodes: mergeRows(shown.nodes, wanted) };
      });
    },
    [cache],
  );
  const receive = usePausableUpdates<NodeRow>(({ id }) => id, apply);
  const watched = data.leftOut === 0 ? {} : { nodeIds: data.nodes.map(({ id }) => id) };
  useSubscription(
    trpc.nodes.watch.subscriptionOptions(watched, { onData: (event) => receive(event.data) }),
  );
  return { ...data, nodes };
}
