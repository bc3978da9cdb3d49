'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { focusError } from '@/app/_lib/focus-error';
import { useTRPCClient } from '@/app/_lib/trpc';
import type { ChannelEdit, ChannelPreview, ChannelRow } from '@/common/alerting/channel';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { type ChannelFields, channelFieldsOf, channelOf, readLine } from './channel-form';
import { ChannelTemplates } from './channel-templates';
import { ChannelTerms } from './channel-terms';
import { KindFields } from './kind-fields';
import { TestChannel } from './test-channel';

interface ChannelDialogProps {
  /** Omit to create a channel. */
  readonly channel?: ChannelRow;
  /** True without routes, when a channel would receive nothing. */
  readonly isFirst?: boolean;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

const KINDS = Object.values(CHANNEL_KINDS).map(({ name, label }) => ({ value: name, label }));

/** Edits a channel's destination and filters, with a test before saving. */
export function ChannelDialog(props: ChannelDialogProps) {
  const { channel, isFirst = false, onDone, onClose } = props;
  const client = useTRPCClient();
  const { fields, change, edit, errors, textErrors, showErrors, setUnwritten } = useDraft(channel);
  const [receivesAll, setReceivesAll] = useState(isFirst);
  const save = useMutation({
    async mutationFn(wanted: ChannelEdit) {
      const { id } = await client.channels.save.mutate(wanted);
      if (receivesAll) await client.routes.save.mutate(everythingTo(id));
    },
    onSuccess: onDone,
  });

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    showErrors();
    if (edit === undefined) focusError(event.currentTarget);
    else save.mutate(edit);
  }

  return (
    <Dialog
      title={channel === undefined ? 'New channel' : channel.name}
      onClose={onClose}
      className="sm:max-w-2xl"
    >
      <DialogForm
        onSubmit={submit}
        noValidate
        autoComplete="off"
        does="Save"
        saving={save}
        onCancel={onClose}
      >
        <div className="grid items-start gap-5 sm:grid-cols-2">
          <TextField
            label="Name"
            name="channel-name"
            autoComplete="off"
            value={fields.name}
            error={errors.name}
            hint="Display name, for example Ops room."
            onChange={({ target }) => change({ name: target.value })}
          />
          <SelectField
            label="Type"
            value={fields.kind}
            options={KINDS}
            onChange={(kind) => change({ kind })}
            hint={CHANNEL_KINDS[fields.kind].help}
          />
        </div>
        {channel === undefined && <LineField onRead={change} />}
        <KindFields fields={fields} channel={channel} errors={errors.values} onChange={change} />
        <ChannelTemplates fields={fields} errors={textErrors} onChange={change} />
        <ChannelTerms fields={fields} hourlyError={errors.hourlyMax} onChange={change} />
        <CheckField
          label="Enabled"
          checked={fields.isOn}
          onChange={(isOn) => change({ isOn })}
          hint="A disabled channel sends nothing. When re-enabled, it is notified of current problems and of earlier ones that have since resolved."
        />
        {isFirst && (
          <CheckField
            label="Send all alerts to this channel"
            checked={receivesAll}
            onChange={setReceivesAll}
            hint="Creates the first route, which you can change in Routing. While no route exists, every channel receives all alerts."
          />
        )}
        <TestChannel edit={edit} onTried={showErrors} onProblems={setUnwritten} />
        <CopyAs
          path="channels.save"
          input={edit === undefined ? undefined : withoutSecrets(edit)}
        />
      </DialogForm>
    </Dialog>
  );
}

/** Form values, and their errors after the first submission. */
function useDraft(channel: ChannelRow | undefined) {
  const [fields, setFields] = useState(() => channelFieldsOf(channel));
  const [isTried, setIsTried] = useState(false);
  /** Template rendering errors, cleared on the next edit. */
  const [unwritten, setUnwritten] = useState<ChannelPreview['problems']>({});
  const { edit, errors } = channelOf(fields, channel);
  return {
    fields,
    edit,
    setUnwritten,
    errors: isTried ? errors : { values: {} },
    /** Template errors are shown immediately. */
    textErrors: { ...unwritten, ...errors.values },
    showErrors: () => setIsTried(true),
    change(wanted: Partial<ChannelFields>) {
      setFields({ ...fields, ...wanted });
      setUnwritten({});
    },
  };
}

function everythingTo(channelId: string) {
  const steps = [{ afterMs: 0, channelIds: [channelId] }];
  return { name: 'All alerts', matcher: {}, steps };
}

/** Strips secrets, which would otherwise persist in shell history and files. */
function withoutSecrets(edit: ChannelEdit) {
  const secret = new Set(
    CHANNEL_KINDS[edit.kind].fields.filter(({ isSecret }) => isSecret).map(({ name }) => name),
  );
  const values = Object.entries(edit.values).map(([name, value]) => {
    return [name, secret.has(name) ? '…' : value] as const;
  });
  return { ...edit, values: Object.fromEntries(values) };
}

interface LineFieldProps {
  readonly onRead: (read: Pick<ChannelFields, 'kind' | 'values'>) => void;
}

/** Fills the form from a shoutrrr, Apprise or webhook URL. */
function LineField({ onRead }: LineFieldProps) {
  const [line, setLine] = useState('');
  const read = line.trim() === '' ? undefined : readLine(line);
  return (
    <TextField
      label="Or paste a URL"
      name="channel-line"
      autoComplete="off"
      spellCheck={false}
      placeholder="slack://… ntfy://… smtp://… https://hooks.slack.com/…"
      value={line}
      error={read !== undefined && 'problem' in read ? read.problem : undefined}
      hint="A shoutrrr or Apprise URL, or the webhook URL from the service."
      onChange={({ target }) => {
        const found = readLine(target.value);
        // The URL contains secrets, so it is discarded after parsing.
        setLine('problem' in found ? target.value : '');
        if (!('problem' in found)) onRead({ kind: found.kind, values: found.values });
      }}
    />
  );
}
