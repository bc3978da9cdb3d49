'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Button } from '@/app/_components/ui/button';
import { Dialog, DialogFooter } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { personNameError } from '@/app/_lib/person-name';
import { useTRPC } from '@/app/_lib/trpc';
import type { Role } from '@/common/admin/user';
import { OneTimeLink } from '../../_components/one-time-link';
import { ROLE_LABELS, ROLE_OPTIONS } from '../../_components/role-text';
import { ExpiryField } from './expiry-field';

interface InviteDialogProps {
  readonly onInvited: () => void;
  readonly onClose: () => void;
}

/** Asks for an email address and role, then shows the invitation link. No email is sent. */
export function InviteDialog({ onInvited, onClose }: InviteDialogProps) {
  const trpc = useTRPC();
  const [name, setName] = useState('');
  const [email, setEmail] = useState('');
  const [role, setRole] = useState<Role>('viewer');
  const [expiresMs, setExpiresMs] = useState<number | null>(null);
  const invite = useMutation(trpc.users.invite.mutationOptions({ onSuccess: onInvited }));
  const ready = personNameError(name) === undefined && emailError(email) === undefined;
  const wanted = { name: name.trim(), email: email.trim(), role, expiresMs };

  function submit(event: FormEvent) {
    event.preventDefault();
    if (ready) invite.mutate(wanted);
  }

  if (invite.data !== undefined) {
    return (
      <Dialog title={`Invitation created for ${name.trim()}`} onClose={onClose}>
        <div className="flex flex-col gap-4 p-4">
          <OneTimeLink link={invite.data}>
            {`Send this link to ${name.trim()} so they can set a password and sign in.`}
          </OneTimeLink>
          <DialogFooter>
            <Button variant="primary" onClick={onClose}>
              Done
            </Button>
          </DialogFooter>
        </div>
      </Dialog>
    );
  }
  return (
    <Dialog title="Invite user" onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        noValidate
        does="Create invitation link"
        saving={invite}
        disabled={!ready}
        onCancel={onClose}
      >
        <TextField
          label="Name"
          name="name"
          autoComplete="off"
          value={name}
          validate={personNameError}
          onChange={({ target }) => setName(target.value)}
        />
        <TextField
          label="Email"
          name="email"
          type="email"
          autoComplete="off"
          value={email}
          validate={emailError}
          hint="Used to sign in. No email is sent; you get a link to share."
          onChange={({ target }) => setEmail(target.value)}
        />
        <SelectField
          label="User role"
          value={role}
          onChange={setRole}
          options={ROLE_OPTIONS}
          hint={ROLE_LABELS[role].help}
        />
        <ExpiryField onChange={setExpiresMs} />
        <CopyAs path="users.invite" isProven input={ready ? wanted : undefined} />
      </DialogForm>
    </Dialog>
  );
}

/** Rejects obviously invalid addresses. The server does the full validation. */
function emailError(email: string): string | undefined {
  const isOne = /^[^\s@]+@[^\s@]+\.[^\s@]+$/.test(email.trim());
  return isOne && email.length <= 254 ? undefined : 'Enter a valid email address.';
}
