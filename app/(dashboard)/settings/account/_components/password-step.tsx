'use client';
import { type FormEvent, type ReactNode, useState } from 'react';
import { HiddenUsername } from '@/app/_components/account/hidden-username';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { PasswordField } from '@/app/_components/ui/password-field';

export const WRONG_PASSWORD = { INVALID_PASSWORD: 'Incorrect password.' };

interface PasswordStepProps {
  readonly email: string;
  /** Button label. */
  readonly does: string;
  readonly dangerous?: boolean;
  /** Explains the prompt or the action. */
  readonly children: ReactNode;
  /** @returns an error message, or undefined on success */
  readonly onSubmit: (password: string) => Promise<string | undefined>;
  readonly onCancel: () => void;
}

/** Confirms the password before an account change. */
export function PasswordStep({
  email,
  does,
  dangerous = false,
  children,
  onSubmit,
  onCancel,
}: PasswordStepProps) {
  const [error, setError] = useState<string>();
  const [busy, setBusy] = useState(false);

  async function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const password = String(new FormData(event.currentTarget).get('password'));
    setBusy(true);
    const refused = await onSubmit(password);
    setBusy(false);
    setError(refused);
  }

  return (
    <DialogForm
      method="post"
      onSubmit={(event) => void submit(event)}
      does={does}
      saving={{ isPending: busy, error: error === undefined ? null : { message: error } }}
      isDangerous={dangerous}
      onCancel={onCancel}
    >
      <p className="text-ink-2">{children}</p>
      <HiddenUsername email={email} />
      <PasswordField label="Password" name="password" autoComplete="current-password" required />
    </DialogForm>
  );
}
