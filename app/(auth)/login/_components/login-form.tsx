'use client';
import { type FormEvent, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { PasswordField } from '@/app/_components/ui/password-field';
import { TextField } from '@/app/_components/ui/text-field';
import { redirectToProvider, signIn } from '@/app/_lib/sign-in';
import { CodeForm } from './code-form';

interface LoginFormProps {
  /** Local path to redirect to after sign-in. */
  readonly next: string;
  /** Display name of the SSO provider, if configured. */
  readonly provider: string | undefined;
  /** Why SSO failed. */
  readonly refused: string | undefined;
}

/** Prompts for the password, then for a second factor if required. */
export function LoginForm({ next, provider, refused }: LoginFormProps) {
  const [error, setError] = useState(refused);
  const [busy, setBusy] = useState(false);
  const [step, setStep] = useState<'password' | 'code'>('password');
  // A full page load clears the previous user's state.
  const enter = () => location.assign(next);

  async function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    setBusy(true);
    const tried = await signIn(String(form.get('email')), String(form.get('password')));
    if (tried.outcome === 'signed-in') return enter();
    setBusy(false);
    setError(tried.outcome === 'refused' ? tried.reason : undefined);
    if (tried.outcome === 'code') setStep('code');
  }

  if (step === 'code') return <CodeForm onDone={enter} onBack={() => setStep('password')} />;
  return (
    <>
      <h1 className="text-title font-medium tracking-tight">Sign in</h1>
      <form
        method="post"
        onSubmit={(event) => void submit(event)}
        className="mt-6 flex flex-col gap-5"
      >
        <FormError>{error}</FormError>
        <TextField
          label="Email"
          name="email"
          type="email"
          autoComplete="username"
          required
          autoFocus
        />
        <PasswordField label="Password" name="password" autoComplete="current-password" required />
        <Button type="submit" variant="primary" busy={busy} className="h-9">
          {busy ? 'Signing in…' : 'Sign in'}
        </Button>
      </form>
      {provider !== undefined && (
        <ProviderButton name={provider} next={next} onRefused={setError} />
      )}
    </>
  );
}

interface ProviderButtonProps {
  /** Provider display name, such as `Example ID`. */
  readonly name: string;
  readonly next: string;
  readonly onRefused: (reason: string) => void;
}

/** Signs in through the identity provider. */
function ProviderButton({ name, next, onRefused }: ProviderButtonProps) {
  const [busy, setBusy] = useState(false);

  async function leave() {
    setBusy(true);
    const refused = await redirectToProvider(next);
    // On success the browser is redirecting, so leave the button unchanged.
    if (refused === undefined) return;
    setBusy(false);
    onRefused(refused);
  }

  return (
    <>
      <p className="my-5 flex items-center gap-3 text-small text-ink-3 before:h-px before:flex-1 before:bg-line after:h-px after:flex-1 after:bg-line">
        or
      </p>
      <Button busy={busy} onClick={() => void leave()} className="h-9 w-full">
        Sign in with {name}
      </Button>
    </>
  );
}
