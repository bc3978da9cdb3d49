'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useRef, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { focusError } from '@/app/_lib/focus-error';
import { shownNowMs, useNow } from '@/app/_lib/now';
import { useTRPCClient } from '@/app/_lib/trpc';
import type { SilenceEdit } from '@/common/alerting/silence';
import { formatPlural } from '@/common/base/format';
import {
  fieldsFor,
  relatedSilence,
  type SilenceFields,
  type SilenceStart,
  silenceOf,
} from './silence-form';
import { SilenceMatchers } from './silence-matchers';
import { SilenceOptions } from './silence-options';
import { SilencePreview } from './silence-preview';
import { SilenceTime } from './silence-time';

interface SilenceDialogProps {
  /** Prefilled scopes, at most two. Each creates one silence. */
  readonly starts?: readonly SilenceStart[];
  /** Preselects “Planned maintenance”. */
  readonly isMaintenance?: boolean;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Creates a silence and previews what it would suppress. */
export function SilenceDialog({
  starts = [],
  isMaintenance = false,
  onDone,
  onClose,
}: SilenceDialogProps) {
  const [start, along] = starts;
  const client = useTRPCClient();
  /** Number of silences created before a failure. */
  const made = useRef(0);
  const [fields, setFields] = useState(() => ({
    ...fieldsFor(start, Intl.DateTimeFormat().resolvedOptions().timeZone),
    isMaintenance,
  }));
  const [isTried, setIsTried] = useState(false);
  // Round to the minute so that the preview does not change every second.
  const minuteMs = useNow((nowMs) => Math.floor(nowMs / 60_000) * 60_000);
  const { edit, errors } = silenceOf(fields, minuteMs);
  // The reason does not affect matching, so preview with a placeholder.
  const previewed = silenceOf({ ...fields, reason: 'preview', ticket: '' }, minuteMs).edit;
  const all = (one: SilenceEdit) =>
    along === undefined ? [one] : [one, relatedSilence(one, along)];
  const create = useMutation({
    async mutationFn(wanted: readonly SilenceEdit[]) {
      for (const one of wanted.slice(made.current)) {
        await client.silences.create.mutate(one);
        made.current += 1;
      }
    },
    onSuccess: onDone,
  });
  const isKindChosen = useRef(isMaintenance);
  function change(wanted: Partial<SilenceFields>): void {
    isKindChosen.current ||= wanted.isMaintenance !== undefined;
    const next = { ...fields, ...wanted };
    // A recurring silence is planned maintenance, unless the user says otherwise.
    setFields(isKindChosen.current ? next : { ...next, isMaintenance: next.repeat !== 'never' });
  }
  const shown = isTried ? errors : { ...errors, reason: undefined };

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    setIsTried(true);
    const wanted = silenceOf(fields, shownNowMs()).edit;
    if (wanted === undefined) focusError(event.currentTarget);
    else create.mutate(all(wanted));
  }

  return (
    <Dialog title="New silence" onClose={onClose} className="sm:max-w-2xl">
      <DialogForm
        onSubmit={submit}
        noValidate
        does={fields.isMaintenance ? 'Schedule maintenance' : 'Create silence'}
        saving={create}
        footer={<SilencePreview edit={previewed} />}
        onCancel={onClose}
      >
        <TextField
          label="Reason"
          name="reason"
          autoComplete="off"
          maxLength={512}
          value={fields.reason}
          error={shown.reason}
          hint="Shown on alerts that this silence suppresses."
          onChange={({ target }) => change({ reason: target.value })}
        />
        <SilenceMatchers fields={fields} errors={shown} onChange={change} />
        <SilenceTime fields={fields} errors={shown} onChange={change} />
        <CheckField
          label="Planned maintenance"
          checked={fields.isMaintenance}
          onChange={(checked) => change({ isMaintenance: checked })}
          hint="Planned work does not count as downtime, and the status page announces it."
        />
        {along !== undefined && (
          <>
            <p>Also silenced for the same period: {scopeText(along)}</p>
            <SilencePreview edit={previewed && relatedSilence(previewed, along)} />
          </>
        )}
        <SilenceOptions fields={fields} errors={shown} onChange={change} />
        <CopyAs path="silences.create" input={edit} />
      </DialogForm>
    </Dialog>
  );
}

/** `linux.disks on web-1`, `3 checks on 12 nodes` */
function scopeText({ nodes, checks }: SilenceStart): string {
  const what = checks.length === 1 ? checks[0] : formatPlural(checks.length, 'check');
  return `${what} on ${nodes.length === 1 ? nodes[0]?.name : formatPlural(nodes.length, 'node')}`;
}
