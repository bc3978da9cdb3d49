'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { FormEvent, ReactElement, ReactNode } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Dialog, DialogFooter } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import { ASSIGNMENT_NODES_MAX, type AssignmentResult } from '@/common/fleet/group-assignment';

export type GroupAction = 'add' | 'remove';

interface GroupAssignmentDialogProps {
  readonly title: string;
  readonly action: GroupAction;
  /** Empty until a valid name is entered. */
  readonly group: string;
  readonly nodeIds: readonly string[];
  /** The fields that choose the group or the nodes. */
  readonly children: ReactNode;
  /** Called instead of `onClose` after the change. */
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Adds nodes to a group or removes them. It stays open to name those that remain members. */
export function GroupAssignmentDialog(props: GroupAssignmentDialogProps): ReactElement {
  const { title, action, group, nodeIds, children, onDone, onClose } = props;
  const trpc = useTRPC();
  const cache = useQueryClient();
  const outcome = {
    onSuccess({ stillMembers }: AssignmentResult): void {
      void cache.invalidateQueries(trpc.nodes.pathFilter());
      void cache.invalidateQueries(trpc.groups.pathFilter());
      if (stillMembers.length === 0) onDone();
    },
  };
  const adding = useMutation(trpc.nodes.addToGroup.mutationOptions(outcome));
  const removing = useMutation(trpc.nodes.removeFromGroup.mutationOptions(outcome));
  const saving = action === 'add' ? adding : removing;
  const isTooMany = nodeIds.length > ASSIGNMENT_NODES_MAX;
  const isReady = group !== '' && nodeIds.length > 0 && !isTooMany;

  function submit(event: FormEvent): void {
    event.preventDefault();
    if (isReady) saving.mutate({ group, nodeIds: [...nodeIds] });
  }

  if (saving.data !== undefined && saving.data.stillMembers.length > 0) {
    const { changed, stillMembers } = saving.data;
    return (
      <Dialog title={title} onClose={onDone}>
        <div className="flex flex-col gap-5 p-4">
          <p role="status" className="[overflow-wrap:anywhere]">
            Removed the assignment from {formatPlural(changed.length, 'node')}. Still in {group}{' '}
            through a detector, the agent configuration or the hosting provider:{' '}
            {stillMembers.join(', ')}. The group’s page shows each source.
          </p>
          <DialogFooter>
            <Button variant="primary" autoFocus onClick={onDone}>
              Done
            </Button>
          </DialogFooter>
        </div>
      </Dialog>
    );
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does={`${action === 'add' ? 'Add' : 'Remove'} ${formatPlural(nodeIds.length, 'node')}`}
        saving={saving}
        disabled={!isReady}
        note={isTooMany ? `Select at most ${ASSIGNMENT_NODES_MAX} nodes at once.` : undefined}
        onCancel={onClose}
      >
        {children}
        <p className="text-small text-ink-3">
          This applies at once, also to the checks, enforced rules and alert routes that select the
          group.
        </p>
      </DialogForm>
    </Dialog>
  );
}
