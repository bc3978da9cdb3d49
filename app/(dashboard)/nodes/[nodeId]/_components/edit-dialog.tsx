'use client';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { GroupSetField } from '@/app/_components/group-set-field';
import { Button } from '@/app/_components/ui/button';
import { Dialog, DialogFooter } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { StatusIcon } from '@/app/_components/ui/status';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { NodeDetail } from '@/common/fleet/node';
import { NOTE_LENGTH_MAX, OWNER_LENGTH_MAX } from '@/common/fleet/node-owner';
import { type EditFields, editOf, fieldsOf, groupsError, nameError } from './edit-form';
import { IntervalFields } from './interval-fields';

interface EditDialogProps {
  /** Updated live, so that the dialog sees the agent's confirmation. */
  readonly node: NodeDetail;
  readonly onClose: () => void;
}

/** Edits node settings, which the agent applies without a restart. */
export function EditDialog({ node, onClose }: EditDialogProps) {
  const [fields, setFields] = useState<EditFields>(() => fieldsOf(node));
  const { save, sentRevision } = useSave(node, onClose);
  const edit = editOf(node.id, fields);

  function submit(event: FormEvent) {
    event.preventDefault();
    if (edit !== undefined) save.mutate({ ...edit, groups: [...edit.groups] });
  }

  if (sentRevision !== undefined) {
    return <Sent node={node} revision={sentRevision} onClose={onClose} />;
  }
  return (
    <Dialog title={`Edit ${node.name}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does="Save and apply"
        saving={save}
        disabled={!edit}
        onCancel={onClose}
      >
        <TextField
          label="Display name"
          name="displayName"
          autoComplete="off"
          placeholder={node.hostname}
          value={fields.displayName}
          validate={nameError}
          hint="Default: the host name."
          onChange={({ target }) => setFields({ ...fields, displayName: target.value })}
        />
        <GroupSetField
          label="Groups"
          name="groups"
          placeholder="web canary"
          showsCount={false}
          value={fields.groups}
          validate={groupsError}
          hint="Existing or new groups, separated by spaces."
          onChange={(groups) => setFields({ ...fields, groups })}
        />
        <TextField
          label="Owner"
          name="owner"
          placeholder="A person or team"
          maxLength={OWNER_LENGTH_MAX}
          value={fields.owner}
          onChange={({ target }) => setFields({ ...fields, owner: target.value })}
        />
        <TextArea
          label="Note"
          name="note"
          maxLength={NOTE_LENGTH_MAX}
          value={fields.note}
          hint="The owner and note appear in this node’s alerts and notifications."
          onChange={({ target }) => setFields({ ...fields, note: target.value })}
        />
        {node.deviceState === undefined && (
          <Intervals node={node} fields={fields} onChange={setFields} />
        )}
        <CopyAs path="nodes.edit" input={edit} />
      </DialogForm>
    </Dialog>
  );
}

function useSave(node: NodeDetail, onClose: () => void) {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const [sentRevision, setSentRevision] = useState<number>();
  const save = useMutation(
    trpc.nodes.edit.mutationOptions({
      onSuccess(saved) {
        cache.setQueryData(trpc.nodes.find.queryKey({ nodeId: node.id }), saved);
        if (saved.deviceState === undefined) setSentRevision(saved.desiredRevision);
        else onClose();
      },
    }),
  );
  return { save, sentRevision };
}

interface IntervalsProps {
  readonly node: NodeDetail;
  readonly fields: EditFields;
  readonly onChange: (fields: EditFields) => void;
}

function Intervals({ node, fields, onChange }: IntervalsProps) {
  const trpc = useTRPC();
  const { data: collectors = [] } = useQuery(
    trpc.collectors.list.queryOptions({ nodeId: node.id }),
  );
  const changed = Object.values(fields.intervals).filter((text) => text.trim() !== '').length;
  return (
    <Disclosure
      summary="Collector intervals"
      note={changed === 0 ? 'pack defaults' : `${changed} of ${collectors.length} changed`}
      open={changed > 0}
    >
      <IntervalFields
        node={node}
        collectors={collectors}
        values={fields.intervals}
        onChange={(intervals) => onChange({ ...fields, intervals })}
      />
    </Disclosure>
  );
}

interface SentProps {
  readonly node: NodeDetail;
  readonly revision: number;
  readonly onClose: () => void;
}

/** Waits for the agent to confirm the saved settings. */
function Sent({ node, revision, onClose }: SentProps) {
  const isRunning = node.appliedRevision >= revision;
  return (
    <Dialog title={`Edit ${node.name}`} onClose={onClose}>
      <div className="flex flex-col gap-4 p-4">
        <p role="status" className="flex items-start gap-2">
          <StatusIcon kind={isRunning ? 'ok' : 'pending'} className="mt-0.5" />
          {isRunning
            ? 'Saved. The agent has applied the settings.'
            : 'Saved. Waiting for the agent to apply the settings. An offline agent applies them when it reconnects.'}
        </p>
        <DialogFooter>
          <Button variant="primary" onClick={onClose}>
            {isRunning ? 'Done' : 'Close without waiting'}
          </Button>
        </DialogFooter>
      </div>
    </Dialog>
  );
}
