'use client';
import { useMutation } from '@tanstack/react-query';
import Link from 'next/link';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import type { WaitingNode } from '@/common/fleet/enrolment';
import type { NodeClaimant } from '@/common/fleet/node';
import { areSame, duplicateFacts } from './host-facts-text';
import { MachineFacts } from './machine-facts';

interface QuarantinedHostProps {
  readonly machine: WaitingNode;
  readonly mayDecide: boolean;
  readonly onDecided: () => void;
}

/** Compares two hosts with the same identity, so the user can choose which keeps it. */
export function QuarantinedHost({ machine, mayDecide, onDecided }: QuarantinedHostProps) {
  const [chosen, setChosen] = useState<NodeClaimant>();
  const { claimants } = machine;
  return (
    <li className="flex flex-col gap-3 px-4 py-3">
      <div className="flex items-start gap-3">
        <StatusIcon kind="critical" className="mt-0.5" />
        <div className="min-w-0">
          <p className="[overflow-wrap:anywhere]">
            <Link href={`/nodes/${machine.nodeId}`} className="font-medium hover:underline">
              {machine.name}
            </Link>{' '}
            <span className="text-small text-ink-3">
              since <RelativeTime atMs={machine.sinceMs} />
            </span>
          </p>
          <p className="max-w-prose text-ink-2">
            Two hosts use this identity because one was cloned or started from an old image. Reports
            from both are rejected until you choose which to keep. The other keeps running: run{' '}
            <code className="font-mono">sudo opsbro agent rekey</code> on it and join it as a new
            node.
          </p>
        </div>
      </div>
      {areSame(claimants) && (
        <p className="max-w-prose pl-7 text-ink-2">
          Both report identical details: they run on the same host, or one was cloned while running.
          Stop the unwanted one and compare their last seen times.
        </p>
      )}
      <ul className="grid gap-3 lg:grid-cols-2">
        {claimants.map((duplicate, index) => (
          <li key={duplicate.id} className="flex flex-col gap-3 rounded-md border border-line p-3">
            <p className="flex flex-wrap items-baseline gap-x-2">
              <strong className="font-medium">{index === 0 ? 'Original host' : 'New host'}</strong>
              <span className="text-small text-ink-3">
                last seen <RelativeTime atMs={duplicate.lastSeenMs} />
              </span>
            </p>
            <MachineFacts facts={duplicateFacts(duplicate, claimants)} />
            {mayDecide && (
              <Button
                className="self-start"
                onClick={() => setChosen(duplicate)}
                aria-label={`Keep as ${machine.name}: host at ${duplicate.address}`}
              >
                Keep as {machine.name}
              </Button>
            )}
          </li>
        ))}
      </ul>
      {chosen !== undefined && (
        <SettleDialog
          machine={machine}
          claimant={chosen}
          onDone={() => {
            setChosen(undefined);
            onDecided();
          }}
          onClose={() => setChosen(undefined)}
        />
      )}
    </li>
  );
}

interface SettleDialogProps {
  readonly machine: WaitingNode;
  readonly claimant: NodeClaimant;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

function SettleDialog({ machine, claimant, onDone, onClose }: SettleDialogProps) {
  const trpc = useTRPC();
  const settle = useMutation(trpc.enrolment.resolveConflict.mutationOptions({ onSuccess: onDone }));
  return (
    <ConfirmDialog
      harmless
      title={`Resolve identity conflict for ${machine.name}`}
      does={`Keep the host at ${claimant.address || 'that address'}`}
      busy={settle.isPending}
      error={settle.error?.message}
      onConfirm={() => settle.mutate({ nodeId: machine.nodeId, claimant: claimant.id })}
      onClose={onClose}
    >
      <p>
        The host at <span className="font-mono">{claimant.address || 'an unknown address'}</span>{' '}
        continues as {machine.name} and sends its buffered data. Other hosts with this identity are
        rejected and must generate a new one. The zone’s gossip keys are rotated because those hosts
        have copies. This cannot be undone.
      </p>
    </ConfirmDialog>
  );
}
