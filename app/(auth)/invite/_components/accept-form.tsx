'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { HiddenUsername } from '@/app/_components/account/hidden-username';
import { NewPasswordField } from '@/app/_components/account/new-password-field';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { FormError } from '@/app/_components/ui/form-error';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { TextField } from '@/app/_components/ui/text-field';
import { passwordError } from '@/app/_lib/password-strength';
import { personNameError } from '@/app/_lib/person-name';
import { signIn } from '@/app/_lib/sign-in';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { useFragment } from '@/app/_lib/use-fragment';

/** Accepts an invitation or password reset link. */
export function AcceptForm() {
  const code = useFragment();
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.auth.inviteState.queryOptions(
      { code: code ?? '' },
      { enabled: code !== undefined && code !== '', staleTime: Number.POSITIVE_INFINITY },
    ),
  );
  if (code === '' || data === null) return <UsedLink />;
  if (error !== null) {
    return (
      <ErrorCard
        title="Failed to verify the link"
        action={<Button onClick={() => void refetch()}>Try again</Button>}
      >
        {error.message}
      </ErrorCard>
    );
  }
  if (code === undefined || data === undefined) return <Skeleton className="h-72" />;
  return <Acceptance code={code} invite={data} />;
}

interface Invite {
  readonly name: string;
  readonly email: string;
  /** Whether the link creates an account or resets a password. */
  readonly kind: 'invite' | 'reset';
}

function Acceptance({ code, invite }: { code: string; invite: Invite }) {
  const [errors, setErrors] = useState<{ name?: string; password?: string }>({});
  const accept = useAcceptance(code, invite.email);
  const isReset = invite.kind === 'reset';

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const name = isReset ? invite.name : String(form.get('name')).trim();
    const password = String(form.get('password'));
    const wrong = { name: personNameError(name), password: passwordError(password) };
    setErrors({
      ...(wrong.name === undefined ? {} : { name: wrong.name }),
      ...(wrong.password === undefined ? {} : { password: wrong.password }),
    });
    if (wrong.name === undefined && wrong.password === undefined) accept.mutate({ name, password });
  }

  return (
    <>
      <h1 className="text-title font-medium tracking-tight">
        {isReset ? 'Choose a new password' : 'Welcome to OpsBro'}
      </h1>
      <p className="mt-1 text-ink-2 [overflow-wrap:anywhere]">
        {isReset ? 'Reset the password for' : 'You will sign in as'}{' '}
        <strong className="font-medium text-ink">{invite.email}</strong>. The link works once.
        {isReset && ' All sessions of this account will be signed out.'}
      </p>
      <form method="post" onSubmit={submit} noValidate className="mt-6 flex flex-col gap-5">
        <FormError>{accept.error?.message}</FormError>
        <HiddenUsername email={invite.email} />
        {!isReset && (
          <TextField
            label="Name"
            name="name"
            autoComplete="name"
            defaultValue={invite.name}
            autoFocus
            error={errors.name}
            validate={personNameError}
          />
        )}
        <NewPasswordField label={isReset ? 'New password' : 'Password'} error={errors.password} />
        <Button type="submit" variant="primary" busy={accept.isPending} className="h-9">
          {isReset ? 'Save and sign in' : 'Create account'}
        </Button>
      </form>
    </>
  );
}

/** Sets up the link's account and signs in. The login page handles any second factor. */
function useAcceptance(code: string, email: string) {
  const api = useTRPCClient();
  return useMutation({
    mutationFn: async ({ name, password }: { name: string; password: string }) => {
      await api.auth.acceptInvite.mutate({ code, name, password });
      const { outcome } = await signIn(email, password);
      location.assign(outcome === 'signed-in' ? '/' : '/login');
    },
  });
}

/** Shown when the link is no longer valid. */
function UsedLink() {
  return (
    <>
      <h1 className="text-title font-medium tracking-tight">This link is no longer valid</h1>
      <p className="mt-1 text-ink-2">
        The link was already used, has expired or is incomplete. Links work once, for at most three
        days. Ask an admin to create a new one in Settings → Users.
      </p>
      <div className="mt-6">
        <ButtonLink href="/login">Sign in instead</ButtonLink>
      </div>
    </>
  );
}
