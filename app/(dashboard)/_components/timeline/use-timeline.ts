'use client';
import { useMutation } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { useState } from 'react';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { usePausableUpdates } from '@/app/_lib/use-pausable-updates';
import type { TimelineEntry, TimelineFilter } from '@/common/fleet/timeline';
import { mergeEntries } from './merge-entries';

/** Node or fleet timeline. New entries arrive live; older ones are paginated. */
export function useTimeline(of: TimelineFilter, first: readonly TimelineEntry[], pageSize: number) {
  const trpc = useTRPC();
  const client = useTRPCClient();
  const [entries, setEntries] = useState(first);
  const [known, setKnown] = useState<ReadonlySet<string>>(() => new Set(idsOf(first)));
  const [more, setMore] = useState(first.length === pageSize);
  const [lastEventId] = useState(() => newestId(first));
  const receive = usePausableUpdates<TimelineEntry>(
    ({ id }) => id,
    (arrived) => setEntries((shown) => mergeEntries(shown, arrived)),
  );
  useSubscription(
    trpc.timeline.watch.subscriptionOptions(
      { ...of, lastEventId },
      { onData: (event) => receive(event.data) },
    ),
  );
  const load = useMutation({
    mutationFn: (before: string) => client.timeline.list.query({ ...of, before, limit: pageSize }),
    onSuccess(found) {
      setEntries((shown) => mergeEntries(shown, found));
      setKnown((ids) => new Set([...ids, ...idsOf(found)]));
      setMore(found.length === pageSize);
    },
  });
  const oldest = entries.at(-1);
  return {
    entries,
    older: {
      known,
      more,
      loading: load.isPending,
      error: load.error ?? undefined,
      load: () => oldest !== undefined && load.mutate(oldest.id),
    },
  };
}

function idsOf(entries: readonly TimelineEntry[]): string[] {
  return entries.map(({ id }) => id);
}

/** IDs follow insertion order, which may differ from event order. */
function newestId(entries: readonly TimelineEntry[]): string | null {
  const newest = entries.reduce((id, entry) => (BigInt(entry.id) > id ? BigInt(entry.id) : id), 0n);
  return newest === 0n ? null : String(newest);
}
