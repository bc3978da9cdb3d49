'use client';
import { useMutation } from '@tanstack/react-query';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import type { NodeDetail } from '@/common/fleet/node';
import { DependentMonitors } from '../../../monitors/_components/dependent-monitors';
import { ZoneKeyNote } from './zone-key-note';

interface RevokeDialogProps {
  readonly node: NodeDetail;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Revokes a node's access and keeps its data. */
export function RevokeDialog({ node, onDone, onClose }: RevokeDialogProps) {
  const trpc = useTRPC();
  const revoke = useMutation(trpc.enrolment.revokeNode.mutationOptions({ onSuccess: onDone }));
  return (
    <ConfirmDialog
      title={`Revoke ${node.name}`}
      does="Revoke node"
      typedName={node.name}
      busy={revoke.isPending}
      error={revoke.error?.message}
      onConfirm={() => revoke.mutate({ nodeId: node.id })}
      onClose={onClose}
    >
      <p>
        The node is disconnected within a second and its key is no longer accepted. The agent keeps
        running and stores data locally. The node’s history is retained.
      </p>
      <DependentMonitors nodeId={node.id} />
      <ZoneKeyNote />
      <p>This cannot be undone. The host can rejoin only as a new node with a new key.</p>
    </ConfirmDialog>
  );
}
