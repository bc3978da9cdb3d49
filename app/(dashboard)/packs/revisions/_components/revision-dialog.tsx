'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { RevisionRow } from '@/common/packs/pack-revision';
import { FileDifference } from './file-difference';

interface RevisionDialogProps {
  readonly revision: RevisionRow;
  readonly present: number;
  /** The previous revision; 0 if none. */
  readonly former: number;
  readonly onClose: () => void;
}

/** A revision's changes or, for an older revision, the effect of restoring it. */
export function RevisionDialog({ revision, present, former, onClose }: RevisionDialogProps) {
  const { packs } = useTRPC();
  const { scope, number } = revision;
  const isPresent = number === present;
  const between = isPresent ? { from: former, to: number } : { from: present, to: number };
  const differences = useQuery(packs.differences.queryOptions({ scope, ...between }));
  const [reason, setReason] = useState(`Roll back to revision ${number}`);
  const saving = useMutation(packs.restore.mutationOptions({ onSuccess: onClose }));
  const title = isPresent ? `Changes in revision ${number}` : `Roll back to revision ${number}`;
  return (
    <Dialog title={title} onClose={onClose} className="sm:max-w-3xl">
      <DialogForm
        does="Redeploy"
        saving={saving}
        note={isPresent ? 'This is the deployed revision.' : undefined}
        disabled={isPresent || reason.trim() === '' || differences.data?.length === 0}
        onCancel={onClose}
        onSubmit={(event) => {
          event.preventDefault();
          saving.mutate({ scope, revision: number, base: present, reason });
        }}
      >
        {differences.error !== null && <p className="text-critical">{differences.error.message}</p>}
        {differences.data?.length === 0 && <p>The files are identical to the deployed revision.</p>}
        <WarningList warnings={differences.data?.flatMap(({ warning }) => warning ?? []) ?? []} />
        {differences.data?.map((file) => (
          <FileDifference key={file.path} file={file} />
        ))}
        {!isPresent && (
          <TextField
            label="Reason"
            name="reason"
            maxLength={500}
            value={reason}
            onChange={({ target }) => setReason(target.value)}
          />
        )}
      </DialogForm>
    </Dialog>
  );
}
