'use client';

import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type FormEvent, useState } from 'react';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import {
  type IncidentNote,
  type NewNote,
  NOTE_STATUS_LABELS,
  NOTE_STATUSES,
  NOTE_TEXT_MAX,
  type NoteUpdate,
} from '@/common/monitoring/incident-note';
import { componentKey, type StatusComponent } from '@/common/monitoring/status-page';

interface IncidentDialogProps {
  /** Omit to post a new incident. */
  readonly note?: IncidentNote;
  /** The update to correct. Omit to add one. */
  readonly update?: NoteUpdate;
  readonly components: readonly StatusComponent[];
  readonly onClose: () => void;
}

const STATUSES = NOTE_STATUSES.map((value) => ({ value, label: NOTE_STATUS_LABELS[value] }));
const IMPACTS = [
  { value: 'degraded', label: 'Degraded' },
  { value: 'outage', label: 'Outage' },
  { value: 'none', label: 'None (notice only)' },
] as const;

export function IncidentDialog({ note, update, components, onClose }: IncidentDialogProps) {
  const { statusPage } = useTRPC();
  const router = useRouter();
  const [form, setForm] = useState<NewNote>({
    title: note?.title ?? '',
    impact: note?.impact ?? 'degraded',
    components: [...(note?.components ?? [])],
    status: (update ?? note?.updates[0])?.status ?? 'investigating',
    text: update?.text ?? '',
  });
  const set = (fields: Partial<NewNote>) => setForm({ ...form, ...fields });
  const create = useMutation(statusPage.createIncident.mutationOptions({ onSuccess }));
  const change = useMutation(statusPage.updateIncident.mutationOptions({ onSuccess }));

  function onSuccess(): void {
    onClose();
    router.refresh();
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    if (note === undefined) create.mutate(form);
    else change.mutate({ ...form, id: note.id, ...(update && { updateId: update.id }) });
  }

  return (
    <Dialog title={`${update ? 'Edit' : 'Post'} ${note ? 'update' : 'incident'}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does={update ? 'Save' : 'Post'}
        saving={note ? change : create}
        onCancel={onClose}
      >
        <TextField
          label="Title"
          name="title"
          required
          maxLength={120}
          value={form.title}
          onChange={({ target }) => set({ title: target.value })}
        />
        <div className="grid grid-cols-2 gap-3">
          <SelectField
            label="Status"
            options={STATUSES}
            value={form.status}
            onChange={(status) => set({ status })}
          />
          <SelectField
            label="Impact"
            options={IMPACTS}
            value={form.impact}
            onChange={(impact) => set({ impact })}
          />
        </div>
        <TextArea
          label="Message"
          name="text"
          hint="Plain text. Every visitor of the status page can read it."
          required
          rows={4}
          maxLength={NOTE_TEXT_MAX}
          value={form.text}
          onChange={({ target }) => set({ text: target.value })}
        />
        {components.length > 0 && (
          <fieldset className="grid min-w-0 gap-x-3 [overflow-wrap:anywhere] sm:grid-cols-2">
            <legend className="mb-2 font-medium">Affected services</legend>
            {components.map(({ label, ...component }) => {
              const others = form.components.filter(
                (one) => componentKey(one) !== componentKey(component),
              );
              return (
                <CheckField
                  key={componentKey(component)}
                  label={label}
                  checked={others.length < form.components.length}
                  onChange={(isOn) => set({ components: isOn ? [...others, component] : others })}
                />
              );
            })}
          </fieldset>
        )}
      </DialogForm>
    </Dialog>
  );
}
