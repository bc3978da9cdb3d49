'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import { FileDifference } from './file-difference';

/** Towards an earlier revision, it is a rollback. Revision 0 is empty. */
export interface RevisionComparison {
  readonly from: number;
  readonly to: number;
}

interface RevisionDialogProps extends RevisionComparison {
  readonly scope: string;
  readonly onClose: () => void;
}

/** A revision's changes, or the effect of rolling back to it. */
export function RevisionDialog({ scope, from, to, onClose }: RevisionDialogProps) {
  const { packs } = useTRPC();
  const differences = useQuery(
    packs.differences.queryOptions({ scope, from, to, withSecrets: true }),
  );
  const rollBack = to === 0 ? 'Roll back to no deployed files' : `Roll back to revision ${to}`;
  const [reason, setReason] = useState(rollBack);
  const saving = useMutation(packs.restore.mutationOptions({ onSuccess: onClose }));
  const files = (
    <>
      {differences.error !== null && <p className="text-critical">{differences.error.message}</p>}
      {differences.data?.length === 0 && <p>The files are identical.</p>}
      <WarningList warnings={differences.data?.flatMap(({ warning }) => warning ?? []) ?? []} />
      {differences.data?.map((file) => (
        <FileDifference key={file.path} file={file} />
      ))}
    </>
  );
  if (from < to)
    return (
      <Dialog title={`Changes in revision ${to}`} onClose={onClose} className="sm:max-w-3xl">
        <div className="flex flex-col gap-5 p-4">{files}</div>
      </Dialog>
    );
  return (
    <Dialog title={rollBack} onClose={onClose} className="sm:max-w-3xl">
      <DialogForm
        does="Roll back"
        saving={saving}
        note="This deploys these changes as a new revision."
        disabled={reason.trim() === '' || !differences.data?.length}
        onCancel={onClose}
        onSubmit={(event) => {
          event.preventDefault();
          saving.mutate({ scope, revision: to, base: from, reason });
        }}
      >
        <RolloutNotice scope={scope} subject="An earlier revision" />
        {files}
        <TextField
          label="Reason"
          name="reason"
          maxLength={500}
          value={reason}
          onChange={({ target }) => setReason(target.value)}
        />
      </DialogForm>
    </Dialog>
  );
}
