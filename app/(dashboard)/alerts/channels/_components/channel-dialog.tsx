'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { focusError } from '@/app/_lib/focus-error';
import { useTRPCClient } from '@/app/_lib/trpc';
import type { ChannelEdit, ChannelPreview, ChannelRow } from '@/common/alerting/channel';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { type ChannelFields, channelFieldsOf, channelOf } from './channel-form';
import { ChannelTemplates } from './channel-templates';
import { ChannelTerms } from './channel-terms';
import { KindChoice } from './kind-choice';
import { KindFields } from './kind-fields';
import { TestButton, TestOptions, useChannelTest } from './test-channel';

interface ChannelDialogProps {
  /** Omit to create a channel. */
  readonly channel?: ChannelRow;
  /** True without routes, when a channel would receive nothing. */
  readonly isFirst?: boolean;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

const KINDS = Object.values(CHANNEL_KINDS).map(({ name, label }) => ({ value: name, label }));

/** Asks for a new channel's type, then for its settings. */
export function ChannelDialog(props: ChannelDialogProps) {
  const { channel, onClose } = props;
  const [first, setFirst] = useState(() => channel && channelFieldsOf(channel));
  return (
    <Dialog
      title={channel === undefined ? 'New channel' : channel.name}
      onClose={onClose}
      className="sm:max-w-2xl"
    >
      {first === undefined ? (
        <KindChoice onChoose={(choice) => setFirst({ ...channelFieldsOf(undefined), ...choice })} />
      ) : (
        <ChannelForm {...props} first={first} />
      )}
    </Dialog>
  );
}

/** Edits a channel's destination and filters, with a test before saving. */
function ChannelForm(props: ChannelDialogProps & { readonly first: ChannelFields }) {
  const { channel, first, isFirst = false, onDone, onClose } = props;
  const client = useTRPCClient();
  const { fields, change, edit, errors, textErrors, showErrors, setUnwritten } = useDraft(
    first,
    channel,
  );
  const test = useChannelTest({ edit, onTried: showErrors, onProblems: setUnwritten });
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
    <DialogForm
      onSubmit={submit}
      noValidate
      autoComplete="off"
      does="Save"
      saving={save}
      footer={<TestButton test={test} />}
      onCancel={onClose}
    >
      <div className="grid items-start gap-5 sm:grid-cols-2">
        <TextField
          label="Name"
          name="channel-name"
          autoFocus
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
      <Disclosure summary="Preview, or test with a past alert">
        <TestOptions test={test} />
      </Disclosure>
      <CopyAs path="channels.save" input={edit === undefined ? undefined : withoutSecrets(edit)} />
    </DialogForm>
  );
}

/** Form values, and their errors after the first submission. */
function useDraft(first: ChannelFields, channel: ChannelRow | undefined) {
  const [fields, setFields] = useState(first);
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
