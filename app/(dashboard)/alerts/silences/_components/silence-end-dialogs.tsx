'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { SilenceRow } from '@/common/alerting/silence-view';
import { HOUR_MS } from '@/common/base/duration';
import { formatPlural } from '@/common/base/format';
import { momentText } from '../../_components/span-text';

interface SilenceVerbProps {
  readonly silence: SilenceRow;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Confirms early expiry, which sends notifications for remaining problems. */
export function EndDialog({ silence, onDone, onClose }: SilenceVerbProps) {
  const trpc = useTRPC();
  const end = useMutation(trpc.silences.end.mutationOptions({ onSuccess: onDone }));
  const { id, reason, holding, recurrence } = silence;
  return (
    <ConfirmDialog
      title={`Expire “${reason}”`}
      does="Expire silence"
      harmless
      busy={end.isPending}
      error={end.error?.message}
      onConfirm={() => end.mutate({ id })}
      onClose={onClose}
    >
      <p>
        {holding === 0
          ? 'This silence is not suppressing any problems. Notifications will resume.'
          : `This silence suppresses ${formatPlural(holding, 'problem')}. Notifications will be sent for any that are still firing.`}
        {recurrence !== null && ' Future occurrences are also cancelled.'}
      </p>
    </ConfirmDialog>
  );
}

const LONGER = [
  { value: '1', label: '1 hour' },
  { value: '4', label: '4 hours' },
  { value: '24', label: '1 day' },
  { value: '168', label: '1 week' },
] as const;

/** Extends a silence, or each occurrence of a recurring one. */
export function ExtendDialog({ silence, onDone, onClose }: SilenceVerbProps) {
  const trpc = useTRPC();
  const extend = useMutation(trpc.silences.extend.mutationOptions({ onSuccess: onDone }));
  const [hours, setHours] = useState<(typeof LONGER)[number]['value']>('1');
  const { id, reason, window, recurrence } = silence;
  const untilMs = (window?.endMs ?? shownNowMs()) + Number(hours) * HOUR_MS;

  function submit(event: FormEvent) {
    event.preventDefault();
    extend.mutate({ id, untilMs });
  }

  return (
    <Dialog title={`Extend “${reason}”`} onClose={onClose}>
      <DialogForm onSubmit={submit} does="Extend silence" saving={extend} onCancel={onClose}>
        <SelectField
          label="Extend by"
          value={hours}
          onChange={setHours}
          options={LONGER}
          hint={`The silence will end at ${momentText(untilMs)}${recurrence === null ? '' : ', and each recurrence is extended equally'}.`}
        />
        <CopyAs path="silences.extend" input={{ id, untilMs }} />
      </DialogForm>
    </Dialog>
  );
}
