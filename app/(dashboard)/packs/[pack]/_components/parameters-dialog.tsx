'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { ParameterField } from '@/common/packs/edits/parameter-fields';
import type { RequestedEdit } from './pack-levels';
import { ParameterInput, textOfParameter, writtenParameter } from './parameter-input';

interface ParametersDialogProps {
  readonly name: string;
  readonly scopes: readonly string[];
  readonly onChoose: (wanted: RequestedEdit) => void;
  readonly onClose: () => void;
}

/** Edits a pack's parameters for a scope. The next dialog reviews and deploys them. */
export function ParametersDialog({ name: pack, scopes, onChoose, onClose }: ParametersDialogProps) {
  const { packs } = useTRPC();
  const [scope, setScope] = useState(scopes[0] ?? 'global');
  const once = { staleTime: Number.POSITIVE_INFINITY, gcTime: 0 };
  const fields = useQuery(packs.parameters.queryOptions({ scope, pack }, once));
  // Validated here, so that an error leaves the typed values in place.
  const validation = useMutation(packs.edit.mutationOptions());
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>({});
  const textOf = (field: ParameterField) => texts[field.name] ?? textOfParameter(field.own);
  const changed = (fields.data ?? []).filter(
    (field) => textOf(field) !== textOfParameter(field.own),
  );

  function submit(event: FormEvent) {
    event.preventDefault();
    const isEmpty = (field: ParameterField) => textOf(field) === '';
    const without = changed.filter(isEmpty).map((field) => field.name);
    const values = changed
      .filter((field) => !isEmpty(field))
      .map((field) => `${field.name}=${writtenParameter(field, textOf(field))}`);
    const wanted: RequestedEdit = { scope, edit: { does: 'set', pack, values, without } };
    validation.mutate(wanted, { onSuccess: () => onChoose(wanted) });
  }

  return (
    <Dialog title={`Parameters of ${pack}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does="Continue"
        saving={{ isPending: validation.isPending, error: fields.error ?? validation.error }}
        disabled={changed.length === 0}
        onCancel={onClose}
      >
        <SelectField
          label="Scope"
          value={scope}
          options={scopes.map((value) => ({ value, label: value }))}
          onChange={(chosen) => {
            setScope(chosen);
            setTexts({});
          }}
        />
        {fields.data?.length === 0 && (
          <p>This pack has no parameters that can be set from the server.</p>
        )}
        {fields.data?.map((field) => (
          <ParameterInput
            key={`${scope} ${field.name}`}
            field={field}
            text={textOf(field)}
            onChange={(text) => setTexts({ ...texts, [field.name]: text })}
          />
        ))}
      </DialogForm>
    </Dialog>
  );
}
