'use client';
import { useMutation } from '@tanstack/react-query';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import type { NodeDetail } from '@/common/fleet/node';

interface NewKeyDialogProps {
  readonly node: NodeDetail;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Rotates the agent's key, preserving the node identity. */
export function NewKeyDialog({ node, onDone, onClose }: NewKeyDialogProps) {
  const trpc = useTRPC();
  const ask = useMutation(trpc.enrolment.rotateNodeKey.mutationOptions({ onSuccess: onDone }));
  return (
    <ConfirmDialog
      harmless
      title={`Rotate key for ${node.name}`}
      does="Rotate key"
      busy={ask.isPending}
      error={ask.error?.message}
      onConfirm={() => ask.mutate({ nodeId: node.id })}
      onClose={onClose}
    >
      <p>
        The agent generates a new key locally and signs it with the old one. The node keeps its
        identity and history. The old key stays valid until the new one is first used.
      </p>
      <p>An offline agent rotates its key when it reconnects.</p>
    </ConfirmDialog>
  );
}
