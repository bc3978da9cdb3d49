'use client';
import { useQuery } from '@tanstack/react-query';
import { ScrollArea } from '@/app/_components/chart/scroll-area';
import { MemberStatus } from '@/app/_components/membership/member-status';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { formatMs, formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { MemberSeen } from '@/common/fleet/reported-membership';

/** The agent's own member list, fetched when the page opens. */
export function AgentMemberList({ nodeId }: { nodeId: string }) {
  const trpc = useTRPC();
  const { data, error, isFetching, refetch } = useQuery(
    trpc.membership.list.queryOptions({ nodeId }, { retry: false, gcTime: 0 }),
  );
  useCopyCall({
    title: 'Agent member list',
    path: 'membership.list',
    type: 'query',
    input: { nodeId },
    onNode: 'opsbro gossip members',
  });
  return (
    <Card
      flush
      title="Member list"
      note={
        data && (
          <>
            fetched <RelativeTime atMs={data.askedMs} />
          </>
        )
      }
      actions={
        <Button variant="quiet" busy={isFetching} onClick={() => void refetch()}>
          Refresh
        </Button>
      }
    >
      {error?.data?.code === 'BAD_GATEWAY' ? (
        <p className="p-4 text-ink-2">The agent is unavailable. {error.message}</p>
      ) : (
        error !== null && (
          <div className="p-3">
            <ErrorCard title="The agent did not respond">{error.message}</ErrorCard>
          </div>
        )
      )}
      {data === undefined && error === null && <Skeleton className="m-4 h-24" />}
      {data !== undefined && <MemberTable nodeId={nodeId} members={data.members} />}
      {data !== undefined && data.leftOut > 0 && (
        <p className="px-4 py-2 text-ink-3">
          Response truncated: {formatPlural(data.leftOut, 'more member')} (alive) not shown.
        </p>
      )}
    </Card>
  );
}

interface MemberTableProps {
  /** The reporting node, which is also on the list. */
  readonly nodeId: string;
  readonly members: readonly MemberSeen[];
}

function MemberTable({ nodeId, members }: MemberTableProps) {
  return (
    <ScrollArea label="Members" className="max-h-[32rem] overflow-y-auto">
      <Table
        caption="Members known to this agent"
        className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
      >
        <thead>
          <tr>
            <Th>Member</Th>
            <Th>Zone</Th>
            <Th>State</Th>
            <Th>Since</Th>
            <Th numeric>Round trip</Th>
            <Th>Last response</Th>
          </tr>
        </thead>
        <tbody>
          {members.map((member) => (
            <tr key={member.id}>
              <RowTh className="font-medium [overflow-wrap:anywhere]">
                {member.name}
                {member.id === nodeId && (
                  <span className="font-normal text-ink-3"> (this node)</span>
                )}
              </RowTh>
              <Td label="Zone">{member.zone}</Td>
              <Td label="State">
                <MemberStatus state={member.state} />
              </Td>
              <Td label="Since">
                <RelativeTime atMs={member.sinceMs} />
              </Td>
              <Td label="Round trip" numeric>
                {member.roundTripMs === null ? NOT_KNOWN : formatMs(member.roundTripMs)}
              </Td>
              <Td label="Last response">
                {member.heardMs === null ? NOT_KNOWN : <RelativeTime atMs={member.heardMs} />}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </ScrollArea>
  );
}
