'use client';
import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useRefetch } from '@/app/_lib/use-refetch';
import { JobRunTable } from './job-run-table';
import { LockTable } from './lock-table';
import { RaftUnavailable } from './raft-unavailable';

const REFRESH_MS = 5_000;
/** Without a leader, each refresh queries every node of the zone. */
const SEARCH_REFRESH_MS = 30_000;

/** The locks and jobs of one zone. After a failed request the previous holders are hidden. */
export function LockView({ zone }: { readonly zone: string }): ReactElement {
  const { data, error, refetch } = useQuery(
    useTRPC().membership.locks.queryOptions({ zone }, { retry: false, gcTime: 0 }),
  );
  const isAvailable = data?.raft === 'available';
  useRefetch(refetch, usePausedAtMs() === null && (isAvailable ? REFRESH_MS : SEARCH_REFRESH_MS));
  useCopyCall({
    title: `Locks of zone ${zone}`,
    path: 'membership.locks',
    type: 'query',
    input: { zone },
    onNode: 'opsbro raft state',
  });
  if (error !== null)
    return <ErrorCard title="Failed to load the locks">{error.message}</ErrorCard>;
  if (data === undefined) return <Skeleton className="h-40" />;
  const raftPath = `/cluster?${new URLSearchParams({ part: 'topology', view: 'raft', zone })}`;
  return (
    <>
      <Card
        flush
        title="Held locks"
        note={`zone ${zone}`}
        actions={<ButtonLink href={raftPath}>Raft status</ButtonLink>}
      >
        {data.raft === 'available' ? (
          <LockTable locks={data.locks} />
        ) : (
          <RaftUnavailable {...data} raft={data.raft} />
        )}
      </Card>
      {data.jobs.length > 0 && (
        <Card flush title="Zone jobs" note="the last three runs of each">
          <JobRunTable runs={data.jobs} />
        </Card>
      )}
    </>
  );
}
