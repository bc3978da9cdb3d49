'use client';
import { useQuery } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { DialogFooter } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { handleReauth } from '@/app/_lib/reauth';
import { signOut } from '@/app/_lib/sign-out';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { Button } from '../ui/button';
import { Dialog } from '../ui/dialog';
import { PasswordField } from '../ui/password-field';
import { TextField } from '../ui/text-field';
import { HiddenUsername } from './hidden-username';

/** Reauthenticates before a sensitive action, which then resumes automatically. */
export function ReauthDialog() {
  const trpc = useTRPC();
  const api = useTRPCClient();
  const { data: account } = useQuery(trpc.account.show.queryOptions());
  const [error, setError] = useState<string>();
  const [busy, setBusy] = useState(false);
  const refuse = () => handleReauth(false);
  if (account?.hasPassword === false) return <NoPassword onClose={refuse} />;

  async function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    // Do not submit ancestor forms in the React tree.
    event.stopPropagation();
    const form = new FormData(event.currentTarget);
    const code = String(form.get('code') ?? '').replace(/\s/g, '');
    setBusy(true);
    try {
      const password = String(form.get('password'));
      await api.account.reauthenticate.mutate({ password, ...(code === '' ? {} : { code }) });
      handleReauth(true);
    } catch (failure) {
      setError(failure instanceof Error ? failure.message : 'The server rejected the request.');
      setBusy(false);
    }
  }

  return (
    <Dialog title="Confirm your identity" onClose={refuse} className="sm:max-w-sm">
      <DialogForm
        method="post"
        onSubmit={(event) => void submit(event)}
        does="Confirm"
        saving={{ isPending: busy, error: error === undefined ? null : { message: error } }}
        onCancel={refuse}
      >
        <p className="text-ink-2">
          Sensitive actions require confirmation, which is valid for five minutes. Your action
          continues afterwards.
        </p>
        <HiddenUsername email={account?.user.email ?? ''} />
        <PasswordField label="Password" name="password" autoComplete="current-password" required />
        {account?.twoFactor === true && (
          <TextField
            label="Authentication code"
            name="code"
            inputMode="numeric"
            autoComplete="one-time-code"
            spellCheck={false}
            required
          />
        )}
      </DialogForm>
    </Dialog>
  );
}

/**
 * SSO users reauthenticate with their provider. A fresh session counts as a password confirmation.
 */
function NoPassword({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title="Confirm your identity" onClose={onClose} className="sm:max-w-sm">
      <div className="flex flex-col gap-4 p-4">
        <p className="text-ink-2">
          Sensitive actions require a recent sign-in. Your account has no password, so sign out,
          sign in again and retry within five minutes.
        </p>
        <DialogFooter>
          <Button variant="quiet" onClick={onClose}>
            Cancel
          </Button>
          <Button variant="primary" onClick={() => void signOut()}>
            Sign out
          </Button>
        </DialogFooter>
      </div>
    </Dialog>
  );
}
