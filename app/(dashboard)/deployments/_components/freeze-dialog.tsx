'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { shownNowMs, useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { RolloutPolicy } from '@/common/packs/rollout-policy';
import { fieldsFor, silenceOf } from '../../alerts/_components/silence-form';
import { SilenceTime } from '../../alerts/_components/silence-time';

interface FreezeDialogProps {
  readonly policy: RolloutPolicy;
  readonly onClose: () => void;
}

/** Configures a one-off or recurring deployment freeze, scheduled like a silence. */
export function FreezeDialog({ policy, onClose }: FreezeDialogProps) {
  const { rollouts } = useTRPC();
  const [fields, setFields] = useState(() =>
    fieldsFor(undefined, Intl.DateTimeFormat().resolvedOptions().timeZone),
  );
  const saving = useMutation(rollouts.setPolicy.mutationOptions({ onSuccess: onClose }));
  const minuteMs = useNow((nowMs) => Math.floor(nowMs / 60_000) * 60_000);
  const { errors } = silenceOf(fields, minuteMs);
  const wanted = (nowMs: number): RolloutPolicy | undefined => {
    const { edit } = silenceOf(fields, nowMs);
    if (edit === undefined) return undefined;
    const { reason: name, startsMs, durationMs, recurrence } = edit;
    const others = policy.freezes.filter((freeze) => freeze.name !== name);
    return { ...policy, freezes: [...others, { name, startsMs, durationMs, recurrence }] };
  };

  function submit(event: FormEvent) {
    event.preventDefault();
    const changed = wanted(shownNowMs());
    if (changed !== undefined) saving.mutate({ ...changed, before: policy });
  }

  return (
    <Dialog title="New change freeze" onClose={onClose} className="sm:max-w-2xl">
      <DialogForm
        onSubmit={submit}
        noValidate
        does="Freeze"
        saving={saving}
        disabled={wanted(minuteMs) === undefined}
        onCancel={onClose}
      >
        <TextField
          label="Name"
          name="name"
          autoComplete="off"
          maxLength={100}
          value={fields.reason}
          hint="Shown when a deployment is blocked, for example Christmas."
          onChange={({ target }) => setFields({ ...fields, reason: target.value })}
        />
        <SilenceTime
          fields={fields}
          errors={errors}
          onChange={(change) => setFields({ ...fields, ...change })}
        />
        <CopyAs path="rollouts.setPolicy" input={wanted(minuteMs)} />
      </DialogForm>
    </Dialog>
  );
}
