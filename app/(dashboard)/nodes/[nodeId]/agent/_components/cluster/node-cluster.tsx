'use client';
import { useQuery } from '@tanstack/react-query';
import { Network } from 'lucide-react';
import Link from 'next/link';
import { useEvidence } from '@/app/_components/membership/use-evidence';
import { Badge } from '@/app/_components/ui/badge';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { formatCount, formatMs, formatPlural } from '@/common/base/format';
import type { MembershipEvidence } from '@/common/fleet/membership-view';
import { AgentMemberList } from './agent-member-list';
import { MemberEvents } from './member-events';
import { PeerReports } from './peer-reports';

const REFRESH_MS = 5_000;

interface NodeClusterProps {
  readonly first: MembershipEvidence;
}

/** The node's status according to its peers, with evidence, and its own view of them. */
export function NodeCluster({ first }: NodeClusterProps) {
  const { nodeId } = first;
  const trpc = useTRPC();
  const { data: evidence = first, error } = useEvidence(nodeId, REFRESH_MS, first);
  const history = useQuery(
    trpc.membership.history.queryOptions(
      { nodeId, limit: 50 },
      { refetchInterval: 2 * REFRESH_MS, gcTime: 0 },
    ),
  );
  useCopyCall({
    title: 'Node status according to peers',
    path: 'membership.evidence',
    type: 'query',
    input: { nodeId },
    onNode: 'opsbro gossip members --detail',
  });
  const isKnown = evidence.own !== null || evidence.heldByCount + evidence.reachedByCount > 0;
  return (
    <div className="flex flex-col gap-4">
      {error !== null && (
        <ErrorCard title="Failed to load peer reports">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {isKnown ? (
        <>
          <OwnCard evidence={evidence} />
          <PeerReports evidence={evidence} />
          <ReachedBy evidence={evidence} />
          {evidence.own !== null && <AgentMemberList nodeId={nodeId} />}
        </>
      ) : (
        <NotInCluster />
      )}
      <MemberEvents events={history.data ?? []} />
    </div>
  );
}

function OwnCard({ evidence: { own } }: { evidence: MembershipEvidence }) {
  if (own === null) return null;
  const { zone, isRelay, incarnation, addresses, counts, toldMs } = own;
  const others = [
    counts.suspect > 0 && `${counts.suspect} suspect`,
    counts.dead > 0 && `${counts.dead} dead`,
    counts.left > 0 && `${counts.left} left`,
  ].filter(Boolean);
  return (
    <Card
      title="Cluster membership"
      note={
        <>
          reported <RelativeTime atMs={toldMs} />
        </>
      }
    >
      <dl className="flex flex-wrap gap-x-8 gap-y-3 [&_dd]:[overflow-wrap:anywhere] [&_dt]:text-small [&_dt]:text-ink-3">
        <div>
          <dt>Zone</dt>
          <dd>
            {zone} {isRelay && <Badge>relay</Badge>}
          </dd>
        </div>
        <div>
          <dt>Gossip address</dt>
          <dd className="font-mono text-small">{addresses.join(', ')}</dd>
        </div>
        <div>
          <dt>Known members</dt>
          <dd>
            {formatPlural(counts.alive, 'member')} alive
            {others.length > 0 && `, ${others.join(', ')}`}
          </dd>
        </div>
        <div>
          <dt>Incarnation</dt>
          <dd>
            {incarnation}{' '}
            <span className="text-ink-3">increases when the node refutes a suspicion</span>
          </dd>
        </div>
      </dl>
    </Card>
  );
}

function NotInCluster() {
  return (
    <Card title="Cluster membership">
      <EmptyState icon={Network} title="This node has reported no peers">
        The agent is not gossiping. Gossip with other hosts requires the zone key; gossip on the
        same host does not. Peer reports about this node appear here.
      </EmptyState>
    </Card>
  );
}

/** Peers that probed it successfully within a minute before their report. */
function ReachedBy({ evidence }: { evidence: MembershipEvidence }) {
  const { reachedBy, reachedByCount } = evidence;
  if (reachedByCount === 0) return null;
  return (
    <Card
      title="Successful probes"
      note={`round-trip times from ${formatPlural(reachedByCount, 'peer')}`}
    >
      <ul className="grid grid-cols-1 gap-x-8 gap-y-1.5 sm:grid-cols-2 lg:grid-cols-3">
        {reachedBy.map(({ nodeId, name, ms, toldMs }) => (
          <li key={nodeId} className="flex items-baseline gap-2">
            <Link
              href={`/nodes/${nodeId}/agent?part=cluster`}
              prefetch={false}
              className="min-w-0 truncate hover:underline"
            >
              {name}
            </Link>
            <span className="tabular-nums">{formatMs(ms)}</span>
            <RelativeTime atMs={toldMs} className="ml-auto shrink-0 text-small text-ink-3" />
          </li>
        ))}
      </ul>
      {reachedByCount > reachedBy.length && (
        <p className="mt-2 text-small text-ink-3">
          Showing the nearest {reachedBy.length} of {formatCount(reachedByCount)}.
        </p>
      )}
    </Card>
  );
}
