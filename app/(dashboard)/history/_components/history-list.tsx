'use client';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { History } from 'lucide-react';
import { type ReactElement, useCallback, useRef } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { pausedAtMs } from '@/app/_lib/live-store';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { useRefetch } from '@/app/_lib/use-refetch';
import { type HistoryFilter, type HistoryPage, mergeEntries } from '@/common/admin/history-entry';
import { AlertActions } from './alert-actions';
import { HistoryRow } from './history-row';
import { TimeLane } from './time-lane';

interface HistoryListProps {
  readonly filter: HistoryFilter;
  readonly first: HistoryPage;
  /** The number of entries on the first page. */
  readonly firstLimit: number;
}

/** New events regroup the entries, so they are read again, at most this often. */
const REFRESH_MS = 2_000;

/** The time lane and the entries, newest first. */
export function HistoryList({ filter, first, firstLimit }: HistoryListProps): ReactElement {
  const client = useTRPCClient();
  const { data, error, refetch, fetchNextPage, hasNextPage, isFetchingNextPage } = useInfiniteQuery(
    {
      queryKey: ['history', filter],
      queryFn: ({ pageParam: before }) =>
        client.history.entries.query({
          ...filter,
          ...(before ? { before } : { limit: firstLimit }),
        }),
      initialPageParam: '',
      getNextPageParam: ({ next }: HistoryPage) => next,
      initialData: { pages: [first], pageParams: [''] },
      gcTime: 0,
    },
  );
  // An event may have arrived before the subscription began.
  const isOutdated = useRef(true);
  const onData = (): void => {
    isOutdated.current = true;
  };
  useSubscription(useTRPC().timeline.watch.subscriptionOptions({}, { onData, onStarted: onData }));
  const refresh = useCallback(async (): Promise<void> => {
    if (!isOutdated.current || pausedAtMs() !== null) return;
    isOutdated.current = false;
    if ((await refetch({ cancelRefetch: false })).isError) isOutdated.current = true;
  }, [refetch]);
  useRefetch(refresh, REFRESH_MS);
  useCopyCall({ title: 'This history', path: 'history.entries', type: 'query', input: filter });
  const entries = mergeEntries(data.pages);
  const lane = data.pages[0]?.lane;
  return (
    <Card
      flush
      title="Events"
      note="newest first"
      actions={filter.topics?.join() === 'alert' && <AlertActions filter={filter} />}
    >
      {lane && <TimeLane lane={lane} />}
      {entries.length === 0 && (
        <EmptyState icon={History} title="No matching events">
          Alerts, deployments, status changes and changed packages and files appear here.
        </EmptyState>
      )}
      <ol className="divide-y divide-line">
        {entries.map((entry) => (
          <HistoryRow key={entry.key} entry={entry} />
        ))}
      </ol>
      <FormError>{error?.message}</FormError>
      {hasNextPage && (
        <div className="border-t border-line p-2">
          <Button variant="quiet" busy={isFetchingNextPage} onClick={() => void fetchNextPage()}>
            Load older
          </Button>
        </div>
      )}
    </Card>
  );
}
