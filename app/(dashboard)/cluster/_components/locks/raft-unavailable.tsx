import { Lock } from 'lucide-react';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { CodeLine } from '@/app/_components/ui/code-line';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { formatPlural } from '@/common/base/format';
import type { ZoneLocks } from '@/common/fleet/zone-locks';

interface RaftUnavailableProps extends Pick<ZoneLocks, 'problem' | 'nodeCount' | 'offCount'> {
  readonly raft: Exclude<ZoneLocks['raft'], 'available'>;
}

/** Why a zone's locks cannot be listed, and the next step. */
export function RaftUnavailable(props: RaftUnavailableProps): ReactElement {
  const { raft, problem, nodeCount, offCount } = props;
  switch (raft) {
    case 'off':
      return (
        <EmptyState
          icon={Lock}
          title={
            offCount === nodeCount
              ? 'Raft is off in this zone'
              : `Raft is off on ${offCount} of ${formatPlural(nodeCount, 'node')}`
          }
          action={<ButtonLink href="/cluster">Open zones</ButtonLink>}
        >
          {offCount < nodeCount && 'Its state on the others is unknown. '}
          Locks need gossip and Raft on at least three nodes of the zone, and on every node that
          takes a lock. An administrator turns both on in the settings of the zone.
        </EmptyState>
      );
    case 'no-cluster':
      return (
        <EmptyState icon={Lock} title="No Raft cluster was found">
          <p>
            If you have just enabled Raft here, the server creates the cluster within a few minutes.
            If the cluster existed, start its voters. If Raft is enabled only on the hosts, create
            it once, with the names of three or five nodes:
          </p>
          <CodeLine
            className="mt-3"
            text="opsbro raft bootstrap web-1 web-2 db-1"
            copyLabel="Copy command"
          />
        </EmptyState>
      );
    case 'no-leader':
      return (
        <EmptyState icon={Lock} title="Raft has no leader">
          No lock is granted or renewed, and no zone job starts, until a majority of the voters is
          reachable. Raft status shows which voters do not respond.
        </EmptyState>
      );
    case 'error':
      return (
        <EmptyState icon={Lock} title="Raft has failed">
          <p className="[overflow-wrap:anywhere]">{problem}</p>
        </EmptyState>
      );
    case 'unknown':
      return (
        <EmptyState icon={Lock} title="No response from this zone">
          <p className="[overflow-wrap:anywhere]">{problem}</p>
        </EmptyState>
      );
  }
}
