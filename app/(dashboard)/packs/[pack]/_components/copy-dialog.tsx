'use client';
import { type FormEvent, type ReactElement, useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { PACK_NAME_FORM } from '@/common/base/pack';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';
import type { RequestedEdit } from './pack-levels';

interface CopyDialogProps {
  readonly name: string;
  readonly scopes: readonly string[];
  readonly onChoose: (wanted: RequestedEdit) => void;
  readonly onClose: () => void;
}

const NOT_SAVED = { isPending: false, error: null };

/** Names a copy of a pack. The next dialog shows its files. */
export function CopyDialog({
  name: pack,
  scopes,
  onChoose,
  onClose,
}: CopyDialogProps): ReactElement {
  const [scope, setScope] = useState(GLOBAL_SCOPE);
  const [typed, setTyped] = useState('');
  const name = typed.trim();

  function submit(event: FormEvent): void {
    event.preventDefault();
    onChoose({ scope, edit: { does: 'copy', pack, name } });
  }

  return (
    <Dialog title={`Copy ${pack}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does="Continue"
        saving={NOT_SAVED}
        disabled={!PACK_NAME_FORM.test(name)}
        onCancel={onClose}
      >
        <TextField
          label="Name of the copy"
          name="name"
          autoComplete="off"
          spellCheck={false}
          value={typed}
          hint="Lower-case letters, digits and hyphens."
          onChange={({ target }) => setTyped(target.value)}
        />
        <SelectField
          label="Scope"
          value={scope}
          options={scopes.map((value) => ({ value, label: scopeLabel(value) }))}
          onChange={setScope}
        />
      </DialogForm>
    </Dialog>
  );
}
