'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPCClient } from '@/app/_lib/trpc';
import { HOUR_MS } from '@/common/base/duration';
import { formatPlural } from '@/common/base/format';

const ENDS = [
  { value: 'over', label: 'when resolved', forMs: null },
  { value: '1h', label: 'in an hour', forMs: HOUR_MS },
  { value: '4h', label: 'in 4 hours', forMs: 4 * HOUR_MS },
  { value: '1d', label: 'in 24 hours', forMs: 24 * HOUR_MS },
  { value: '7d', label: 'in a week', forMs: 168 * HOUR_MS },
] as const;

interface AcknowledgeDialogProps {
  /** Incident numbers. */
  readonly ids: readonly string[];
  /** Set when acknowledging a single incident. */
  readonly title?: string | undefined;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Acknowledges incidents, which stops escalation and limits reminders. */
export function AcknowledgeDialog({ ids, title, onDone, onClose }: AcknowledgeDialogProps) {
  const client = useTRPCClient();
  const [comment, setComment] = useState('');
  const [ends, setEnds] = useState<(typeof ENDS)[number]['value']>('over');
  const [isSticky, setIsSticky] = useState(false);
  const forMs = ENDS.find(({ value }) => value === ends)?.forMs ?? null;
  const requestFor = (id: string) => ({
    id,
    comment: comment.trim(),
    untilMs: forMs === null ? null : shownNowMs() + forMs,
    isSticky,
  });
  const save = useMutation({
    mutationFn: () =>
      Promise.all(ids.map((id) => client.alerts.acknowledge.mutate(requestFor(id)))),
    onSuccess: onDone,
  });

  function submit(event: FormEvent) {
    event.preventDefault();
    save.mutate();
  }

  const what = title ?? formatPlural(ids.length, 'alert');
  return (
    <Dialog title={`Acknowledge ${what}`} onClose={onClose}>
      <DialogForm onSubmit={submit} does="Acknowledge" saving={save} onCancel={onClose}>
        <p className="text-ink-2">
          Acknowledging shows others that you are working on the alert, stops escalation and limits
          reminders to one a week. The resolved notification is still sent.
        </p>
        <TextField
          label="Comment"
          name="comment"
          autoComplete="off"
          maxLength={512}
          value={comment}
          hint="Optional. Describe what you are doing about it."
          onChange={({ target }) => setComment(target.value)}
        />
        <SelectField label="Expires" value={ends} onChange={setEnds} options={ENDS} />
        <CheckField
          label="Keep acknowledged if it gets worse"
          checked={isSticky}
          onChange={setIsSticky}
          hint="Otherwise, notifications resume when the severity increases or a new problem is added."
        />
        <CopyAs path="alerts.acknowledge" input={requestFor(ids[0] ?? '')} />
      </DialogForm>
    </Dialog>
  );
}
