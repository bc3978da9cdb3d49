'use client';
import { useMutation } from '@tanstack/react-query';
import Link from 'next/link';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import type { WaitingNode } from '@/common/fleet/enrolment';
import { factsOf } from './host-facts-text';
import { MachineFacts } from './machine-facts';

interface PendingHostProps {
  readonly machine: WaitingNode;
  readonly mayDecide: boolean;
  readonly onDecided: () => void;
}

/** A pending host's identifying details, with approve and reject actions. */
export function PendingHost({ machine, mayDecide, onDecided }: PendingHostProps) {
  const trpc = useTRPC();
  const { nodeId } = machine;
  const approve = useMutation(trpc.enrolment.approve.mutationOptions({ onSuccess: onDecided }));
  const refuse = useMutation(trpc.enrolment.refuse.mutationOptions({ onSuccess: onDecided }));
  return (
    <li className="flex flex-col gap-3 px-4 py-3">
      <div className="flex flex-wrap items-center gap-x-3 gap-y-2">
        <StatusIcon kind="pending" />
        <p className="min-w-0 flex-1 basis-48 [overflow-wrap:anywhere]">
          <Link href={`/nodes/${nodeId}`} className="font-medium hover:underline">
            {machine.name}
          </Link>{' '}
          <span className="text-small text-ink-3">
            requested <RelativeTime atMs={machine.sinceMs} />
            {machine.tokenNote !== '' && ` with “${machine.tokenNote}”`}
          </span>
        </p>
        {mayDecide && (
          <span className="flex gap-2">
            <Button
              variant="danger"
              busy={refuse.isPending}
              onClick={() => refuse.mutate({ nodeId })}
              aria-label={`Reject ${machine.name}`}
            >
              Reject
            </Button>
            <Button
              variant="primary"
              busy={approve.isPending}
              onClick={() => approve.mutate({ nodeId })}
              aria-label={`Approve ${machine.name}`}
            >
              Approve
            </Button>
          </span>
        )}
      </div>
      <FormError>{(approve.error ?? refuse.error)?.message}</FormError>
      <MachineFacts facts={factsOf(machine)} />
      {machine.sameMachine !== null && (
        <p className="flex items-start gap-2 text-warning">
          <StatusIcon kind="warning" className="mt-0.5" />
          <span>
            <Link href={`/nodes/${machine.sameMachine.nodeId}`} className="underline">
              {machine.sameMachine.name}
            </Link>{' '}
            has the same machine ID, so this host was reinstalled or cloned. If it replaces that
            node, revoke or remove the old node afterwards.
          </span>
        </p>
      )}
      <p className="text-small text-ink-3">
        Verify on the host: <code className="font-mono">sudo opsbro agent info</code> shows the node
        ID and <code className="font-mono">cat /etc/machine-id</code> shows the machine ID. No data
        is exchanged until you approve it.
      </p>
    </li>
  );
}
