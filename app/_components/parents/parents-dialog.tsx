'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { useTRPC } from '@/app/_lib/trpc';
import { ParentField } from './parent-field';

interface ParentsDialogProps {
  /** `web-1`, `12 nodes` */
  readonly subject: string;
  readonly childRefs: readonly string[];
  /** Omitted when the children may have different parents. */
  readonly current?: readonly string[];
  readonly onClose: () => void;
}

/** Replaces the parents of one or many nodes or monitors. */
export function ParentsDialog(props: ParentsDialogProps): ReactElement {
  const { subject, childRefs, current, onClose } = props;
  const trpc = useTRPC();
  const cache = useQueryClient();
  const [parents, setParents] = useState(current ?? []);
  // A parent that matches the same filter is not made its own child.
  const children = childRefs.filter((ref) => !parents.includes(ref));
  const save = useMutation(
    trpc.parents.set.mutationOptions({
      async onSuccess({ pending }) {
        if (pending !== '') return;
        await cache.invalidateQueries(trpc.parents.pathFilter());
        await cache.invalidateQueries(trpc.monitors.pathFilter());
        onClose();
      },
    }),
  );
  return (
    <Dialog title={`Parents of ${subject}`} onClose={onClose}>
      <DialogForm
        onSubmit={(event) => {
          event.preventDefault();
          save.mutate({ children, parents: [...parents] });
        }}
        does={current === undefined && parents.length === 0 ? 'Remove all parents' : 'Save'}
        saving={save}
        disabled={save.isSuccess}
        onCancel={onClose}
      >
        {current === undefined && (
          <p className="text-ink-2">This replaces their current parents.</p>
        )}
        <ParentField
          parents={parents}
          excluded={childRefs.length === 1 ? childRefs : []}
          onChange={(next) => {
            setParents(next);
            save.reset();
          }}
        />
        <PendingNotice pending={save.data?.pending} />
      </DialogForm>
    </Dialog>
  );
}
