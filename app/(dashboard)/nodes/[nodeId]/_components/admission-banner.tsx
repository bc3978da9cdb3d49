'use client';
import { useMutation } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactNode } from 'react';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { statusLook } from '@/app/_components/ui/node-status';
import { StatusIcon } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { useTRPC } from '@/app/_lib/trpc';
import type { NodeDetail } from '@/common/fleet/node';

interface AdmissionBannerProps {
  readonly node: NodeDetail;
  /** Whether the user may approve nodes. */
  readonly mayDecide: boolean;
  readonly onChanged: () => void;
}

/** Explains why an unadmitted node has no data and how to resolve it. */
export function AdmissionBanner({ node, mayDecide, onChanged }: AdmissionBannerProps) {
  if (node.admission === 'active') return null;
  const { kind, word } = statusLook(node.admission === 'pending' ? 'waiting' : node.admission);
  return (
    <section
      aria-label={word}
      className={cx(
        'flex flex-wrap items-start gap-x-3 gap-y-2 rounded-lg px-4 py-3',
        node.admission === 'quarantined' ? 'bg-critical-tint' : 'bg-pending-tint',
      )}
    >
      <StatusIcon kind={kind} className="mt-0.5" />
      <div className="min-w-0 flex-1 basis-64">
        <p className="font-medium">{word}</p>
        <p className="max-w-prose text-ink-2">{WORDS[node.admission]}</p>
        {node.admissionReason !== '' && <p className="text-ink-2">{node.admissionReason}</p>}
      </div>
      {mayDecide && node.admission === 'pending' && (
        <Decision nodeId={node.id} onChanged={onChanged} />
      )}
      {node.admission === 'quarantined' && (
        <Link href="/settings/enrolment" className="font-medium text-accent hover:underline">
          Resolve conflict
        </Link>
      )}
    </section>
  );
}

const WORDS: Readonly<Record<Exclude<NodeDetail['admission'], 'active'>, ReactNode>> = {
  pending:
    'No data is exchanged with this host until an admin approves it. Verify the reported details against the host first.',
  quarantined:
    'Two hosts use this identity, so reports from both are rejected. Both buffer their data until the conflict is resolved.',
  revoked: (
    <>
      This node’s key is revoked. Its history is retained until the node is removed. To enrol the
      host again, run <code className="font-mono">sudo opsbro agent rekey</code> on it and join it
      as a new node.
    </>
  ),
};

function Decision({ nodeId, onChanged }: { nodeId: string; onChanged: () => void }) {
  const trpc = useTRPC();
  const approve = useMutation(trpc.enrolment.approve.mutationOptions({ onSuccess: onChanged }));
  const refuse = useMutation(trpc.enrolment.refuse.mutationOptions({ onSuccess: onChanged }));
  return (
    <div className="flex flex-wrap gap-2">
      <Button variant="danger" busy={refuse.isPending} onClick={() => refuse.mutate({ nodeId })}>
        Reject
      </Button>
      <Button variant="primary" busy={approve.isPending} onClick={() => approve.mutate({ nodeId })}>
        Approve
      </Button>
      <FormError>{(approve.error ?? refuse.error)?.message}</FormError>
    </div>
  );
}
