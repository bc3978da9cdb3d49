'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { addressRangeError } from '@/app/_lib/address-range';
import { useTRPC } from '@/app/_lib/trpc';
import { CreatedToken } from './created-token';
import { packNames, packNamesError, requestedScopes, type Scope } from './prepare-scopes';
import { ScopePicker } from './scope-picker';

const DAYS = ['7', '30', '90', '365'] as const;
const NAME_LENGTH_MAX = 64;

interface CreateDialogProps {
  readonly scopes: readonly Scope[];
  /** The server's certificate pin for the examples; null if not needed. */
  readonly pin: string | null;
  readonly onCreated: () => void;
  readonly onClose: () => void;
}

/** Asks for a name, scopes, limits, expiry and allowed addresses, then shows the token once. */
export function CreateDialog({ scopes, pin, onCreated, onClose }: CreateDialogProps) {
  const trpc = useTRPC();
  const [name, setName] = useState('');
  const [chosen, setChosen] = useState<ReadonlySet<string>>(() => new Set());
  const [days, setDays] = useState<(typeof DAYS)[number]>('90');
  const [addressRange, setAddressRange] = useState('');
  const [packsText, setPacksText] = useState('');
  const [needsApproval, setNeedsApproval] = useState(false);
  const create = useMutation(trpc.tokens.create.mutationOptions({ onSuccess: onCreated }));
  const asked = requestedScopes(chosen);
  const packs = packNames(packsText);
  const ready =
    nameError(name) === undefined &&
    asked.length > 0 &&
    packNamesError(packsText) === undefined &&
    addressRangeError(addressRange) === undefined;

  const wanted = {
    name: name.trim(),
    scopes: asked,
    ...(packs.length > 0 && { packs }),
    ...(needsApproval && { needsApproval }),
    expiresInDays: Number(days),
    addressRange: addressRange.trim(),
  };

  function submit(event: FormEvent) {
    event.preventDefault();
    if (!ready) return;
    create.mutate(wanted);
  }

  if (create.data !== undefined) {
    return <CreatedToken token={create.data.token} scopes={asked} pin={pin} onClose={onClose} />;
  }
  return (
    <Dialog title="New API token" onClose={onClose} className="sm:max-w-xl">
      <DialogForm
        onSubmit={submit}
        does="Create token"
        saving={create}
        disabled={!ready}
        note={asked.length === 0 ? 'Select at least one scope.' : undefined}
        onCancel={onClose}
      >
        <TextField
          label="Name"
          name="name"
          autoComplete="off"
          value={name}
          validate={nameError}
          hint="Describe the token’s purpose so you can identify it later."
          onChange={({ target }) => setName(target.value)}
        />
        <ScopePicker scopes={scopes} chosen={chosen} onChange={setChosen} />
        <TextField
          label="Limit to packs"
          name="packs"
          autoComplete="off"
          spellCheck={false}
          placeholder="all packs"
          value={packsText}
          validate={packNamesError}
          hint="Pack names, separated by commas. Their rules still run as root on hosts."
          onChange={({ target }) => setPacksText(target.value)}
        />
        <CheckField
          label="Require approval"
          hint="A user other than you must approve each deployment of this token."
          checked={needsApproval}
          onChange={setNeedsApproval}
        />
        <div className="grid gap-5 sm:grid-cols-2">
          <SelectField
            label="Expires"
            value={days}
            onChange={setDays}
            options={DAYS.map((value) => ({ value, label: EXPIRY_WORDS[value] }))}
          />
          <TextField
            label="Allowed addresses"
            name="addressRange"
            autoComplete="off"
            spellCheck={false}
            placeholder="anywhere"
            value={addressRange}
            validate={addressRangeError}
            hint="IP address or CIDR range, such as 10.1.0.0/16"
            onChange={({ target }) => setAddressRange(target.value)}
          />
        </div>
        <CopyAs path="tokens.create" isProven input={ready ? wanted : undefined} />
      </DialogForm>
    </Dialog>
  );
}

const EXPIRY_WORDS: Readonly<Record<(typeof DAYS)[number], string>> = {
  '7': 'in a week',
  '30': 'in 30 days',
  '90': 'in 90 days',
  '365': 'in a year',
};

function nameError(name: string): string | undefined {
  const { length } = name.trim();
  if (length === 0) return 'Enter a name.';
  return length > NAME_LENGTH_MAX ? `At most ${NAME_LENGTH_MAX} characters.` : undefined;
}
