'use client';
import { useQueryClient } from '@tanstack/react-query';
import { useMemo } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { CatalogueMetric } from '@/common/metrics/explore';

/** What a query can refer to. Each list is fetched at its first use, and empty if that fails. */
export interface MetricNames {
  metrics(): Promise<readonly CatalogueMetric[]>;
  nodes(): Promise<string[]>;
}

const NODES_MAX = 100;
const FRESH = { staleTime: 300_000, retry: false };

export function useMetricNames(): MetricNames {
  const trpc = useTRPC();
  const cache = useQueryClient();
  return useMemo(
    () => ({
      metrics: () =>
        cache.fetchQuery(trpc.metrics.catalogue.queryOptions({}, FRESH)).then(
          ({ metrics }) => metrics,
          () => [],
        ),
      nodes: () =>
        cache.fetchQuery(trpc.nodes.list.queryOptions({ pageSize: NODES_MAX }, FRESH)).then(
          ({ rows }) => rows.map(({ name }) => name),
          () => [],
        ),
    }),
    [trpc, cache],
  );
}
