'use client';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Button } from '@/app/_components/ui/button';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { type AuthoredKvRecord, kvKey, kvWrite } from '@/common/fleet/kv';
import { LocalTime } from '../../../alerts/_components/local-time';
import { endOf, errorOfSpan } from './kv-end';
import { KvStatus } from './kv-status';
import { useKvWrite } from './use-kv-write';

interface KvFormProps {
  readonly nodeId: string;
  /** The key; empty for a new entry. */
  readonly name: string;
  /** The record when the form opened; null if absent. */
  readonly first: AuthoredKvRecord | null;
  readonly onClose: () => void;
}

/** Edits a value, and shows the current one after a conflict. */
export function KvForm({ nodeId, name, first, onClose }: KvFormProps) {
  const [key, setKey] = useState(name);
  const [value, setValue] = useState(first?.value ?? '');
  const [span, setSpan] = useState('');
  const [isDeleting, setDeleting] = useState(false);
  const store = useKvWrite({ nodeId, key }, first, onClose);
  const { known, isBeaten, expected, state } = store;
  const write = { ...expected, value, ...endOf(span, known) };
  const endsMs = known?.expiresMs ?? null;
  const isRight = kvWrite.safeParse(write).success;

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isRight) store.write(write);
  }

  return (
    <DialogForm
      onSubmit={submit}
      noValidate
      does={isBeaten ? 'Overwrite' : 'Save'}
      saving={state}
      disabled={!isRight}
      note={
        known !== null && (
          <Button variant="danger" onClick={isDeleting ? store.delete : () => setDeleting(true)}>
            {isDeleting ? 'Confirm deletion' : 'Delete'}
          </Button>
        )
      }
      onCancel={onClose}
    >
      {name === '' && (
        <TextField
          label="Key"
          name="key"
          autoComplete="off"
          spellCheck={false}
          value={key}
          hint="For example web/weight."
          validate={(text) => kvKey.safeParse(text).error?.issues[0]?.message}
          onChange={({ target }) => setKey(target.value)}
        />
      )}
      <KvStatus known={known} isBeaten={isBeaten} />
      <TextArea
        label={isBeaten ? 'Your value' : 'Value'}
        name="value"
        rows={6}
        spellCheck={false}
        className="font-mono"
        value={value}
        hint="Replicated to every agent in the zone. Do not store secrets here."
        onChange={({ target }) => setValue(target.value)}
      />
      <TextField
        label="Expires after"
        name="ttl"
        autoComplete="off"
        placeholder={endsMs === null ? 'never' : 'unchanged'}
        value={span}
        hint={
          endsMs === null ? undefined : (
            <>
              Expires <LocalTime atMs={endsMs} />. Leave empty to keep this expiry, or enter “never”
              to remove it.
            </>
          )
        }
        validate={errorOfSpan}
        onChange={({ target }) => setSpan(target.value)}
      />
      {isDeleting && (
        <p role="alert" className="text-critical">
          The key is deleted on every node of the zone. This cannot be undone.
        </p>
      )}
      <CopyAs path="kv.put" isProven input={isRight ? { nodeId, ...write } : undefined} />
    </DialogForm>
  );
}
