'use client';
import { useQuery } from '@tanstack/react-query';
import { useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { SelectField } from '@/app/_components/ui/select-field';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useRefetch } from '@/app/_lib/use-refetch';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { JobRunTable } from './job-run-table';
import { LockTable } from './lock-table';
import { RaftUnavailable } from './raft-unavailable';

const REFRESH_MS = 5_000;
/** Without a leader, each refresh queries every node of the zone. */
const SEARCH_REFRESH_MS = 30_000;

/** The locks and jobs of one zone. After a failed request the previous holders are hidden. */
export function LockView({ zones }: { readonly zones: readonly string[] }): ReactElement {
  const [chosen, setChosen] = useQueryState('zone');
  const zone = zones.find((name) => name === chosen) ?? zones[0] ?? DEFAULT_ZONE;
  const { data, error, refetch } = useQuery(
    useTRPC().membership.locks.queryOptions({ zone }, { retry: false, gcTime: 0 }),
  );
  const isAvailable = data?.raft === 'available';
  useRefetch(refetch, usePausedAtMs() === null && (isAvailable ? REFRESH_MS : SEARCH_REFRESH_MS));
  useCopyCall({
    title: 'Locks of this zone',
    path: 'membership.locks',
    type: 'query',
    input: { zone },
    onNode: 'opsbro raft state',
  });
  return (
    <>
      <PageHeader
        title="Locks"
        note="Locks let the hosts of a zone take turns, or run a scheduled job only once."
        actions={
          <ButtonLink href={`/cluster/topology?${new URLSearchParams({ view: 'raft', zone })}`}>
            Raft status
          </ButtonLink>
        }
      />
      {zones.length > 1 && (
        <div className="sm:self-start">
          <SelectField
            isInline
            label="Zone"
            value={zone}
            onChange={(name) => void setChosen(name)}
            options={zones.map((name) => ({ value: name, label: name }))}
          />
        </div>
      )}
      {error !== null && <ErrorCard title="Failed to load the locks">{error.message}</ErrorCard>}
      {error === null && data === undefined && <Skeleton className="h-40" />}
      {error === null && data !== undefined && (
        <>
          <Card flush title="Held locks" note={`zone ${zone}`}>
            {data.raft === 'available' ? (
              <LockTable locks={data.locks} />
            ) : (
              <RaftUnavailable {...data} raft={data.raft} />
            )}
          </Card>
          {isAvailable && (
            <Card flush title="Zone jobs" note="the last three runs of each">
              <JobRunTable runs={data.jobs} />
            </Card>
          )}
        </>
      )}
    </>
  );
}
