'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { ZoneRow } from '@/common/fleet/zone';
import { parentsFor, zoneNameError } from './prepare-zones';

interface ZoneDialogProps {
  readonly zones: readonly ZoneRow[];
  /** Omit to create a zone. */
  readonly zone?: ZoneRow;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Means no zone; real names are never empty. */
const TOP = '';

/** Edits a zone's name, description and parent. */
export function ZoneDialog({ zones, zone, onDone, onClose }: ZoneDialogProps) {
  const trpc = useTRPC();
  const [name, setName] = useState(zone?.name ?? '');
  const [note, setNote] = useState(zone?.note ?? '');
  const [parent, setParent] = useState(zone?.parent ?? TOP);
  const create = useMutation(trpc.zones.create.mutationOptions({ onSuccess: onDone }));
  const edit = useMutation(trpc.zones.edit.mutationOptions({ onSuccess: onDone }));
  const saving = zone === undefined ? create : edit;
  const isReady = zoneNameError(name) === undefined && note.trim().length <= 128;
  const wanted = {
    name: name.trim(),
    note: note.trim(),
    parent: parent === TOP ? null : parent,
  };

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isReady) saving.mutate(wanted);
  }

  return (
    <Dialog title={zone === undefined ? 'New zone' : `Edit zone ${zone.name}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        noValidate
        does={zone === undefined ? 'Create zone' : 'Save'}
        saving={saving}
        disabled={!isReady}
        onCancel={onClose}
      >
        {zone === undefined && (
          <TextField
            label="Name"
            name="name"
            autoComplete="off"
            autoCapitalize="none"
            spellCheck={false}
            value={name}
            validate={zoneNameError}
            hint="For example paris or dmz. Cannot be changed later."
            onChange={({ target }) => setName(target.value)}
          />
        )}
        <TextField
          label="Note"
          name="note"
          autoComplete="off"
          maxLength={128}
          value={note}
          hint="Purpose of the zone."
          onChange={({ target }) => setNote(target.value)}
        />
        <SelectField
          label="Parent zone"
          value={parent}
          onChange={setParent}
          options={[
            { value: TOP, label: 'none' },
            ...parentsFor(zones, name.trim()).map((each) => ({ value: each, label: each })),
          ]}
          hint="The parent zone sees all members of this zone. The two communicate through their relays."
        />
        <CopyAs
          path={zone === undefined ? 'zones.create' : 'zones.edit'}
          isProven
          input={isReady ? wanted : undefined}
        />
      </DialogForm>
    </Dialog>
  );
}
