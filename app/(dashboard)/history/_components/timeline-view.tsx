'use client';
import { useQuery } from '@tanstack/react-query';
import { GitCompareArrows } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import type { TimelineEntry, TimelineFilter } from '@/common/fleet/timeline';
import { Timeline } from '../../_components/timeline/timeline';
import { TimelineFilters } from './timeline-filters';
import { filterOf, NO_FILTER, timelineParams } from './timeline-params';

interface TimelineViewProps {
  /** Undefined if the query in the URL failed. */
  readonly first: readonly TimelineEntry[] | undefined;
  readonly firstFilter: TimelineFilter;
  readonly zones: readonly string[];
  readonly pageSize: number;
}

/** All events in one stream. */
export function TimelineView({ first, firstFilter, zones, pageSize }: TimelineViewProps) {
  const trpc = useTRPC();
  const [params, setParams] = useQueryStates(timelineParams, { history: 'push', scroll: false });
  const filter = filterOf(params);
  const key = JSON.stringify(filter);
  const isFirst = key === JSON.stringify(firstFilter) && first !== undefined;
  const { data, error } = useQuery(
    trpc.timeline.list.queryOptions(
      { ...filter, limit: pageSize },
      { ...(isFirst ? { initialData: first } : {}), gcTime: 0, staleTime: Infinity },
    ),
  );
  const isFiltered = key !== '{}';
  return (
    <>
      <PageHeader
        title="Timeline"
        note="Events and user actions across the fleet."
        actions={
          <ButtonLink href="/history/changes" icon={GitCompareArrows}>
            Compare snapshots
          </ButtonLink>
        }
      />
      <TimelineFilters params={params} zones={zones} onChange={(next) => void setParams(next)} />
      {error !== null && (
        <ErrorCard title="Failed to load the timeline">
          <p className="whitespace-pre-wrap">{error.message}</p>
        </ErrorCard>
      )}
      {data === undefined && error === null && <Skeleton className="h-96" />}
      {data !== undefined && (
        <Timeline
          key={key}
          of={filter}
          first={data}
          pageSize={pageSize}
          isOfMany
          actions={
            isFiltered && (
              <Button variant="quiet" onClick={() => void setParams(NO_FILTER)}>
                Clear filters
              </Button>
            )
          }
          empty={
            isFiltered
              ? 'No events match these filters. New matching events appear automatically.'
              : 'Node and check state changes, deployments, group and rule changes, silences and sign-ins appear here.'
          }
        />
      )}
    </>
  );
}
