'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { UserRow } from '@/common/admin/account';
import type { Grant } from '@/common/admin/user';
import { GRANT_LABELS, GRANT_LIST, ROLE_LABELS, ROLE_OPTIONS } from '../../_components/role-text';
import { ExpiryField } from './expiry-field';
import { RemoveUserDialog } from './remove-user-dialog';
import { UserCredentials } from './user-credentials';

interface UserDialogProps {
  readonly user: UserRow;
  readonly isOwn: boolean;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

/** An account's role and credentials. */
export function UserDialog({ user, isOwn, onChanged, onClose }: UserDialogProps) {
  const trpc = useTRPC();
  const [role, setRole] = useState(user.role);
  const [grants, setGrants] = useState<readonly Grant[]>(user.grants);
  const [disabled, setDisabled] = useState(user.disabled);
  const [expiresMs, setExpiresMs] = useState(user.expiresMs);
  const [removing, setRemoving] = useState(false);
  const wanted = { userId: user.id, role, grants: [...grants], disabled, expiresMs };
  const edit = useMutation(
    trpc.users.edit.mutationOptions({
      onSuccess() {
        onChanged();
        onClose();
      },
    }),
  );

  function submit(event: FormEvent) {
    event.preventDefault();
    edit.mutate(wanted);
  }

  if (removing) {
    return (
      <RemoveUserDialog
        user={user}
        onClose={() => setRemoving(false)}
        onRemoved={() => {
          onChanged();
          onClose();
        }}
      />
    );
  }
  return (
    <Dialog title={user.name} onClose={onClose} className="sm:max-w-xl">
      <DialogForm onSubmit={submit} does="Save" saving={edit} onCancel={onClose}>
        <p className="text-ink-3 [overflow-wrap:anywhere]">{user.email}</p>
        <SelectField
          label="User role"
          value={role}
          onChange={setRole}
          options={ROLE_OPTIONS}
          hint={ROLE_LABELS[role].help}
        />
        <fieldset className="flex flex-col gap-2">
          <legend className="mb-1 font-medium">Extra permissions</legend>
          {GRANT_LIST.map((grant) => (
            <CheckField
              key={grant}
              label={GRANT_LABELS[grant].label}
              hint={GRANT_LABELS[grant].help}
              checked={grants.includes(grant)}
              onChange={(on) => setGrants(withGrant(grants, grant, on))}
            />
          ))}
        </fieldset>
        <ExpiryField initialMs={user.expiresMs} onChange={setExpiresMs} />
        <CheckField
          label="Disabled"
          hint="Blocks sign-in and immediately invalidates sessions and tokens. Past activity is retained."
          checked={disabled}
          disabled={isOwn}
          onChange={setDisabled}
        />
        <CopyAs path="users.edit" isProven input={wanted} />
      </DialogForm>
      <UserCredentials
        user={user}
        isOwn={isOwn}
        onChanged={onChanged}
        onRemove={() => setRemoving(true)}
      />
    </Dialog>
  );
}

function withGrant(grants: readonly Grant[], grant: Grant, on: boolean): readonly Grant[] {
  const others = grants.filter((one) => one !== grant);
  return on ? [...others, grant] : others;
}
