'use client';
import { useQuery } from '@tanstack/react-query';
import { useSubscription } from '@trpc/tanstack-react-query';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import { formatCount } from '@/common/base/format';
import type { WaitingNodes } from '@/common/fleet/enrolment';
import { PendingHost } from './pending-host';
import { QuarantinedHost } from './quarantined-host';

const REFRESH_MS = 15_000;

interface WaitingHostsProps {
  readonly first: WaitingNodes;
  /** Whether the user may approve or reject hosts. */
  readonly mayDecide: boolean;
}

/** A live list of hosts awaiting an admin's decision. */
export function WaitingHosts({ first, mayDecide }: WaitingHostsProps) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.enrolment.waiting.queryOptions(undefined, {
      initialData: first,
      refetchInterval: REFRESH_MS,
    }),
  );
  const refresh = () => void refetch();
  useSubscription(trpc.enrolment.watch.subscriptionOptions({}, { onData: refresh }));
  const { pending, quarantined } = data;
  return (
    <>
      {error !== null && (
        <ErrorCard title="Failed to load pending nodes">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {quarantined.length > 0 && (
        <Card flush title="Quarantined" note={formatCount(quarantined.length)}>
          <ul className="divide-y divide-line">
            {quarantined.map((machine) => (
              <QuarantinedHost
                key={machine.nodeId}
                machine={machine}
                mayDecide={mayDecide}
                onDecided={refresh}
              />
            ))}
          </ul>
        </Card>
      )}
      <Card
        flush
        title="Pending approval"
        note={pending.length === 0 ? undefined : formatCount(pending.length)}
      >
        {pending.length === 0 ? (
          <p className="flex items-start gap-2 px-4 py-3 text-ink-2">
            <StatusIcon kind="ok" className="mt-0.5" />
            No pending nodes. Hosts appear here when they join with a token that requires approval.
          </p>
        ) : (
          <ul className="divide-y divide-line">
            {pending.map((machine) => (
              <PendingHost
                key={machine.nodeId}
                machine={machine}
                mayDecide={mayDecide}
                onDecided={refresh}
              />
            ))}
          </ul>
        )}
      </Card>
    </>
  );
}
