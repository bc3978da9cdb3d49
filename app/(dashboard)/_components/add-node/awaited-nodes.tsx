'use client';
import { useSubscription } from '@trpc/tanstack-react-query';
import Link from 'next/link';
import { useEffect, useState } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import { useRunningNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { formatSeconds } from '@/common/base/format';
import { ApproveHere } from './approve-here';
import { type Arrival, arrivalsWith } from './prepare-arrivals';

interface AwaitedNodesProps {
  readonly tokenId: string;
  readonly usesMax: number;
}

/** Lists hosts as they enrol with the token. */
export function AwaitedNodes({ tokenId, usesMax }: AwaitedNodesProps) {
  const trpc = useTRPC();
  const [arrivals, setArrivals] = useState<readonly Arrival[]>([]);
  useSubscription(
    trpc.enrolment.watch.subscriptionOptions(
      { tokenId },
      { onData: (event) => setArrivals((known) => arrivalsWith(known, event.data)) },
    ),
  );
  const here = arrivals.filter(({ kind }) => kind === 'enrolled').length;
  return (
    <section aria-label="New node" className="rounded-md border border-line">
      {here < usesMax && <Waiting among={usesMax - here} isFirst={arrivals.length === 0} />}
      <ul role="status" className="divide-y divide-line">
        {arrivals.map((arrival) => (
          <li
            key={arrival.nodeId}
            className="flex flex-wrap items-center gap-x-3 gap-y-2 px-3 py-3"
          >
            <StatusIcon kind={ARRIVAL_STATUS[arrival.kind]} />
            <ArrivalStatus
              arrival={arrival}
              onDecided={(admitted) =>
                setArrivals((known) =>
                  arrivalsWith(known, { ...arrival, kind: admitted ? 'enrolled' : 'refused' }),
                )
              }
            />
          </li>
        ))}
      </ul>
    </section>
  );
}

const ARRIVAL_STATUS: Readonly<Record<Arrival['kind'], StatusKind>> = {
  enrolled: 'ok',
  pending: 'pending',
  quarantined: 'critical',
  refused: 'warning',
};

interface ArrivalStatusProps {
  readonly arrival: Arrival;
  readonly onDecided: (admitted: boolean) => void;
}

function ArrivalStatus({ arrival: { kind, nodeId, name }, onDecided }: ArrivalStatusProps) {
  if (kind === 'enrolled') {
    return (
      <>
        <p className="min-w-0 flex-1 font-medium [overflow-wrap:anywhere]">{name} has joined.</p>
        <ButtonLink href={`/nodes/${nodeId}`} variant="primary">
          Open {name.length > 24 ? 'node page' : name}
        </ButtonLink>
      </>
    );
  }
  if (kind === 'pending') return <ApproveHere nodeId={nodeId} name={name} onDecided={onDecided} />;
  if (kind === 'quarantined') {
    return (
      <p className="min-w-0 flex-1">
        <strong className="font-medium">{name}</strong> has the same identity as another host.{' '}
        <Link href="/settings/enrolment" className="text-accent hover:underline">
          Resolve conflict
        </Link>
      </p>
    );
  }
  return (
    <p className="min-w-0 flex-1">
      <strong className="font-medium">{name || 'A host'}</strong> was rejected. See the agent output
      for the reason.
    </p>
  );
}

function Waiting({ among, isFirst }: { among: number; isFirst: boolean }) {
  const [sinceMs, setSinceMs] = useState<number>();
  useEffect(() => setSinceMs(Date.now()), []);
  const waited = useRunningNow((nowMs) => formatSeconds((nowMs - (sinceMs ?? nowMs)) / 1_000));
  return (
    <p className="flex items-center gap-3 px-3 py-3 text-ink-2">
      <span aria-hidden className="relative grid size-4 place-items-center">
        <span className="absolute size-3 animate-breathe rounded-full bg-accent-tint" />
        <span className="size-1.5 rounded-full bg-accent" />
      </span>
      {isFirst ? 'Waiting for the host…' : `Waiting for ${among} more…`}
      <span className="text-ink-3">({waited})</span>
    </p>
  );
}
