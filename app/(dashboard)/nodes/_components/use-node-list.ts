'use client';
import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useState } from 'react';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { usePausableUpdates } from '@/app/_lib/use-pausable-updates';
import { useRefetch } from '@/app/_lib/use-refetch';
import { useStableRows } from '@/app/_lib/use-stable-rows';
import type { NodePage, NodeRow } from '@/common/fleet/node';
import type { NodeQuery } from '@/common/fleet/node-query';

const REFRESH_MS = 10_000;

export interface NodeListQuery {
  readonly query: NodeQuery;
  readonly first: NodePage;
  readonly firstQuery: NodeQuery;
  /** Keeps the row order while the pointer is over the list. */
  readonly held: boolean;
}

export interface NodeListData {
  /** Keeps the previous page while loading, including while the server is unreachable. */
  readonly page: NodePage;
  readonly isOld: boolean;
  readonly error: string | undefined;
  readonly refresh: () => void;
}

/** A page of nodes, updated in place over the socket. */
export function useNodeList({ query, first, firstQuery, held }: NodeListQuery): NodeListData {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const paused = usePausedAtMs() !== null;
  const isFirst = JSON.stringify(query) === JSON.stringify(firstQuery);
  const options = trpc.nodes.list.queryOptions(query, {
    ...(isFirst ? { initialData: first } : {}),
    placeholderData: keepPreviousData,
    staleTime: REFRESH_MS,
    gcTime: REFRESH_MS,
    refetchOnWindowFocus: !paused,
  });
  const { data, error, refetch, isPlaceholderData } = useQuery(options);
  useRefetch(refetch, !paused && REFRESH_MS);
  useAlertUpdates(() => void refetch());
  const [last, setLast] = useState(first);
  if (data !== undefined && data !== last) setLast(data);
  const receive = usePausableUpdates<NodeRow>(
    ({ id }) => id,
    (rows) => cache.setQueryData(options.queryKey, (shown) => shown && inPlace(shown, rows)),
  );
  const nodeIds = data?.rows.map(({ id }) => id) ?? [];
  const isEmptyFleet = data !== undefined && data.total === 0;
  useSubscription(
    trpc.nodes.watch.subscriptionOptions(isEmptyFleet ? {} : { nodeIds }, {
      onData: (event) => (isEmptyFleet ? void refetch() : receive(event.data)),
    }),
  );
  const page = data ?? last;
  const rows = useStableRows({
    rows: page.rows,
    idOf: ({ id }) => id,
    held,
    of: JSON.stringify(query),
  });
  return {
    page: { ...page, rows },
    isOld: isPlaceholderData || data === undefined,
    error: error?.message,
    refresh: () => void refetch(),
  };
}

function inPlace(page: NodePage, arrived: readonly NodeRow[]): NodePage {
  const newer = new Map(arrived.map((row) => [row.id, row]));
  return { ...page, rows: page.rows.map((row) => newer.get(row.id) ?? row) };
}
