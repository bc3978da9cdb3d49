'use client';
import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import type { NodeDetail } from '@/common/fleet/node';
import { DependentMonitors } from '../../../monitors/_components/dependent-monitors';
import { RetirementEffects, useRetirementPreview } from './retirement-effects';
import { ZoneKeyNote } from './zone-key-note';

interface RemoveDialogProps {
  readonly node: NodeDetail;
  readonly onClose: () => void;
}

/** Deletes a node and all its data. */
export function RemoveDialog({ node, onClose }: RemoveDialogProps) {
  const trpc = useTRPC();
  const router = useRouter();
  const isRevoked = node.admission === 'revoked';
  const isActive = node.admission === 'active' && node.deviceState === undefined;
  const preview = useRetirementPreview(node.id, true, isActive);
  const remove = useMutation(
    trpc.nodes.remove.mutationOptions({ onSuccess: () => router.push('/nodes') }),
  );
  return (
    <ConfirmDialog
      title={`Remove ${node.name}`}
      does="Remove node and history"
      typedName={node.name}
      busy={remove.isPending || remove.isSuccess}
      error={remove.error?.message}
      onConfirm={() => remove.mutate({ nodeId: node.id })}
      onClose={onClose}
    >
      <p>
        This deletes the node’s metrics, facts, collectors and history
        {isRevoked ? '' : ', and revokes its key'}. Its past alerts and audit log entries remain.
        This cannot be undone, except by restoring a backup.
      </p>
      {isActive && (
        <>
          <p>The node is not drained. If it serves requests, retire it first.</p>
          <RetirementEffects preview={preview.data} error={preview.error?.message} />
        </>
      )}
      <DependentMonitors nodeId={node.id} />
      <ZoneKeyNote />
      <p>
        This does not change the host. If the agent is still installed there, run{' '}
        <code className="font-mono">sudo opsbro agent uninstall</code>, or remove its container.
      </p>
    </ConfirmDialog>
  );
}
