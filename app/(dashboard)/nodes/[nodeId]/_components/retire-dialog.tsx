'use client';
import { useMutation } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { CheckField } from '@/app/_components/ui/check-field';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import { formatDuration } from '@/common/base/duration';
import type { NodeDetail } from '@/common/fleet/node';
import { RETIREMENT_DRAIN_MS, retirementLines } from '@/common/fleet/retirement';
import { DependentMonitors } from '../../../monitors/_components/dependent-monitors';
import { RetirementEffects, useRetirementPreview } from './retirement-effects';
import { RetirementResult, RetirementSteps } from './retirement-result';
import { ZoneKeyNote } from './zone-key-note';

interface RetireDialogProps {
  readonly node: NodeDetail;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Drains and revokes a node, or revokes it at once. Its data is kept. */
export function RetireDialog({ node, onDone, onClose }: RetireDialogProps): ReactElement {
  const trpc = useTRPC();
  const nodeId = node.id;
  const [isImmediate, setImmediate] = useState(false);
  const preview = useRetirementPreview(nodeId, isImmediate);
  const revoke = useMutation(trpc.enrolment.revokeNode.mutationOptions({ onSuccess: onDone }));
  const retire = useMutation(trpc.nodes.retire.mutationOptions());
  if (retire.data?.isRetired) return <RetirementResult retirement={retire.data} onClose={onDone} />;
  const force = retire.data !== undefined;
  const lines = preview.data === undefined ? [] : retirementLines(preview.data);
  // Only downtime that the dialog has shown is confirmed.
  const allowDowntime = lines.some(({ kind }) => kind === 'critical');
  const isBusy = revoke.isPending || retire.isPending;
  const retireLabel = force ? 'Retire anyway' : 'Retire node';

  function confirm(): void {
    if (isImmediate) revoke.mutate({ nodeId });
    else retire.mutate({ nodeId, allowDowntime, force }, { onError: () => void preview.refetch() });
  }

  return (
    <ConfirmDialog
      title={`Retire ${node.name}`}
      does={isImmediate ? 'Revoke node' : retireLabel}
      typedName={node.name}
      busy={isBusy}
      error={(isImmediate ? revoke : retire).error?.message}
      onConfirm={confirm}
      onClose={onClose}
    >
      <p>
        Load balancers and DNS drop the node first. After {formatDuration(RETIREMENT_DRAIN_MS)} for
        open connections, it is revoked and leaves Raft and access lists. Its history is kept, and
        nothing is removed from the host.
      </p>
      <RetirementEffects preview={preview.data} error={preview.error?.message} />
      <DependentMonitors nodeId={nodeId} />
      <ZoneKeyNote />
      <p>This cannot be undone. The host can rejoin only as a new node with a new key.</p>
      <CheckField
        label="Revoke at once, without draining"
        hint="For a compromised host. Its requests may fail."
        checked={isImmediate}
        onChange={setImmediate}
        disabled={isBusy}
      />
      <div aria-live="polite" className="flex flex-col gap-2 text-ink empty:hidden">
        {retire.isPending && <p>Draining the node. This continues if you close the dialog.</p>}
        {retire.data !== undefined && (
          <>
            <p className="font-medium">The node was not retired.</p>
            <RetirementSteps steps={retire.data.steps} />
          </>
        )}
      </div>
    </ConfirmDialog>
  );
}
