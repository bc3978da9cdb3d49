'use client';
import { type FormEvent, useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import type { RequestedEdit } from './pack-levels';

interface OverrideDialogProps {
  readonly name: string;
  readonly scopes: readonly string[];
  readonly onChoose: (wanted: RequestedEdit) => void;
  readonly onClose: () => void;
}

const NOT_SAVED = { isPending: false, error: null };
const MODES = [
  { value: 'overload', label: 'Override a file' },
  { value: 'copy', label: 'Copy to a new pack' },
] as const;

/** Selects a file to override or names a copy. The next dialog previews the result. */
export function OverrideDialog({ name: pack, scopes, onChoose, onClose }: OverrideDialogProps) {
  const [mode, setMode] = useState<(typeof MODES)[number]['value']>('overload');
  const [scope, setScope] = useState(scopes[0] ?? 'global');
  const [word, setWord] = useState('');
  const isCopy = mode === 'copy';
  const text = word.trim();

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isCopy) onChoose({ scope, edit: { does: 'copy', pack, name: text } });
    else onChoose({ scope, edit: { does: 'overload', pack, ...(text !== '' && { file: text }) } });
  }

  return (
    <Dialog title={`Customise ${pack}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does="Continue"
        saving={NOT_SAVED}
        disabled={isCopy && text === ''}
        onCancel={onClose}
      >
        <SelectField label="Action" value={mode} options={MODES} onChange={setMode} />
        <SelectField
          label="Scope"
          value={scope}
          options={scopes.map((value) => ({ value, label: value }))}
          onChange={setScope}
        />
        <TextField
          label={isCopy ? 'Pack name' : 'File'}
          name="word"
          autoComplete="off"
          spellCheck={false}
          value={word}
          hint={
            isCopy
              ? 'Lowercase letters, digits and hyphens.'
              : 'For example checks/memory.yaml. Leave empty for the parameters file.'
          }
          onChange={({ target }) => setWord(target.value)}
        />
      </DialogForm>
    </Dialog>
  );
}
