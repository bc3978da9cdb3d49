'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { ListFilter, Plus } from 'lucide-react';
import { parseAsInteger, useQueryState } from 'nuqs';
import { useState } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Pagination } from '@/app/_components/ui/pagination';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { useGroupUpdates } from '@/app/_lib/use-group-updates';
import { EventIcon } from '@/app/(dashboard)/_components/event-icon';
import { EventText } from '@/app/(dashboard)/_components/event-text';
import { formatPlural } from '@/common/base/format';
import { groupName } from '@/common/fleet/desired-state';
import type { TimelineEntry } from '@/common/fleet/timeline';
import {
  GROUP_MEMBERS_PAGE,
  type GroupMember,
  type GroupPage,
} from '@/common/monitoring/group-view';
import { GroupAssignmentDialog } from '../../../_components/group-assignment-dialog';
import { sourcesText } from '../../_components/source-text';
import { AddNodesDialog } from './add-nodes-dialog';
import { GroupDetectors } from './group-detectors';
import { GroupMembers } from './group-members';

const REFRESH_MS = 30_000;

interface GroupViewProps {
  readonly first: GroupPage;
  /** 0-based page of members. */
  readonly firstIndex: number;
}

/** A group's members, sources, detectors and membership changes. */
export function GroupView({ first, firstIndex }: GroupViewProps) {
  const trpc = useTRPC();
  const [page, setPage] = useQueryState('page', parseAsInteger.withDefault(1));
  const index = Math.max(0, page - 1);
  const query = { group: first.name, page: index };
  const {
    data = first,
    error,
    refetch,
  } = useQuery(
    trpc.groups.get.queryOptions(query, {
      ...(index === firstIndex ? { initialData: first } : {}),
      placeholderData: keepPreviousData,
      refetchInterval: REFRESH_MS,
    }),
  );
  useGroupUpdates(undefined, () => void refetch());
  useCopyCall({ title: 'This group', path: 'groups.get', type: 'query', input: query });
  const mayAssign = useMayEdit() && groupName.safeParse(data.name).success;
  const [isAdding, setIsAdding] = useState(false);
  const [removed, setRemoved] = useState<GroupMember>();
  const why = sourcesText(data.bySource);
  return (
    <>
      <PageHeader
        title={<span className="font-mono">{data.name}</span>}
        trail={[
          { href: '/nodes', label: 'Nodes' },
          { href: '/nodes/groups', label: 'Groups' },
        ]}
        note={`${formatPlural(data.nodeCount, 'node')}${why === '' ? '' : `: ${why}`}`}
        actions={
          <>
            {data.nodeCount > 0 && (
              <ButtonLink icon={ListFilter} href={`/nodes?group=${encodeURIComponent(data.name)}`}>
                Show in node list
              </ButtonLink>
            )}
            {mayAssign && (
              <Button variant="primary" icon={Plus} onClick={() => setIsAdding(true)}>
                Add nodes
              </Button>
            )}
          </>
        }
      />
      {error !== null && (
        <ErrorCard title="Failed to load the group">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <GroupDetectors detectors={data.detectors} />
      <GroupMembers
        members={data.members}
        group={data.name}
        onRemove={mayAssign ? setRemoved : undefined}
      />
      <Pagination
        index={index}
        pages={Math.ceil(data.nodeCount / GROUP_MEMBERS_PAGE)}
        onPage={(next) => void setPage(next + 1)}
      />
      <Card flush title="Membership changes" note="newest first">
        <GroupChanges changes={data.changes} />
      </Card>
      {isAdding && <AddNodesDialog group={data.name} onClose={() => setIsAdding(false)} />}
      {removed !== undefined && (
        <GroupAssignmentDialog
          title={`Remove from ${data.name}`}
          action="remove"
          group={data.name}
          nodeIds={[removed.nodeId]}
          onDone={() => setRemoved(undefined)}
          onClose={() => setRemoved(undefined)}
        >
          <p className="[overflow-wrap:anywhere]">
            {removed.name} will no longer be assigned to {data.name}.
          </p>
        </GroupAssignmentDialog>
      )}
    </>
  );
}

/** Timeline entries for nodes that joined or left. */
function GroupChanges({ changes }: { changes: readonly TimelineEntry[] }) {
  if (changes.length === 0) {
    return (
      <p className="px-4 py-3 text-ink-2">
        No membership changes recorded. Nodes that join or leave the group appear here.
      </p>
    );
  }
  return (
    <ol className="py-1.5">
      {changes.map((entry) => (
        <li key={entry.id} className="flex items-start gap-2.5 px-4 py-1.5">
          <EventIcon kind={entry.kind} />
          <p className="min-w-0 flex-1 [overflow-wrap:anywhere]">
            <EventText event={entry} />
          </p>
          <RelativeTime atMs={entry.atMs} short className="shrink-0 text-small text-ink-3" />
        </li>
      ))}
    </ol>
  );
}
