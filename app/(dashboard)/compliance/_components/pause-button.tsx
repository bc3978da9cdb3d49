'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { PAUSE_REASON_LENGTH_MAX } from '@/common/compliance/fleet-pause';

/** The kill switch. Prompts only for a reason. */
export function PauseButton({ onPaused }: { readonly onPaused: () => Promise<unknown> }) {
  const trpc = useTRPC();
  const [isOpen, setOpen] = useState(false);
  const [reason, setReason] = useState('');
  const pause = useMutation(trpc.compliance.pause.mutationOptions({ onSuccess: onPaused }));
  const input = reason.trim() === '' ? undefined : { reason: reason.trim() };
  const close = () => setOpen(false);

  function submit(event: FormEvent) {
    event.preventDefault();
    if (input !== undefined) pause.mutate(input, { onSuccess: close });
  }

  return (
    <>
      <Button className="print:hidden" onClick={() => setOpen(true)}>
        Pause all changes
      </Button>
      {isOpen && (
        <Dialog title="Pause all changes" onClose={close}>
          <DialogForm
            onSubmit={submit}
            does="Pause the fleet"
            saving={pause}
            disabled={input === undefined}
            onCancel={close}
          >
            <p className="text-ink-2">
              Rules and generators will not start changes on any node until a user with the enforce
              permission resumes them. Audits continue, and running commands finish.
            </p>
            <TextField
              label="Reason"
              name="reason"
              autoComplete="off"
              maxLength={PAUSE_REASON_LENGTH_MAX}
              value={reason}
              onChange={({ target }) => setReason(target.value)}
            />
            <CopyAs path="compliance.pause" input={input} />
          </DialogForm>
        </Dialog>
      )}
    </>
  );
}
