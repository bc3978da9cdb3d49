'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { NewPasswordField } from '@/app/_components/account/new-password-field';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { TextField } from '@/app/_components/ui/text-field';
import { signIn } from '@/app/_lib/sign-in';
import { useTRPCClient } from '@/app/_lib/trpc';
import { useFragment } from '@/app/_lib/use-fragment';
import { setUpRequest } from '@/common/admin/user';
import { NoCode } from './no-code';

/** Creates the first account with the console's one-time code. */
export function SetUpForm() {
  const code = useFragment();
  const [errors, setErrors] = useState<FieldErrors>({});
  const creation = useCreation();

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const wanted = setUpRequest.safeParse({
      ...Object.fromEntries(new FormData(event.currentTarget)),
      code,
    });
    setErrors(wanted.success ? {} : fieldErrors(wanted.error.issues));
    if (wanted.success) creation.mutate(wanted.data);
  }

  if (code === '') return <NoCode />;
  return (
    <>
      <h1 className="text-title font-medium tracking-tight">Create the first account</h1>
      <p className="mt-1 text-ink-2">This account will be the server admin. The link works once.</p>
      <form method="post" onSubmit={submit} noValidate className="mt-6 flex flex-col gap-5">
        <FormError>{creation.error?.message}</FormError>
        <TextField
          label="Name"
          name="name"
          autoComplete="name"
          autoFocus
          error={errors.name}
          validate={(name) => errorOf('name', name)}
        />
        <TextField
          label="Email"
          name="email"
          type="email"
          autoComplete="username"
          hint="Used to sign in. No email is sent."
          error={errors.email}
          validate={(email) => errorOf('email', email)}
        />
        <NewPasswordField label="Password" error={errors.password} />
        <Button type="submit" variant="primary" busy={creation.isPending} className="h-9">
          {creation.isPending ? 'Creating account…' : 'Create account'}
        </Button>
      </form>
    </>
  );
}

type Field = 'name' | 'email' | 'password';
type FieldErrors = Partial<Record<Field, string>>;

/** Creates the account, signs in and opens the Overview. */
function useCreation() {
  const api = useTRPCClient();
  return useMutation({
    mutationFn: async (wanted: Parameters<typeof api.auth.setUp.mutate>[0]) => {
      await api.auth.setUp.mutate(wanted);
      const { outcome } = await signIn(wanted.email, wanted.password);
      location.assign(outcome === 'signed-in' ? '/' : '/login');
    },
  });
}

function errorOf(field: Field, value: string): string | undefined {
  return setUpRequest.shape[field].safeParse(value).error?.issues[0]?.message;
}

function fieldErrors(issues: readonly { path: PropertyKey[]; message: string }[]): FieldErrors {
  const errors: FieldErrors = {};
  for (const { path, message } of issues) {
    const [field] = path;
    if (field === 'name' || field === 'email' || field === 'password') errors[field] ??= message;
  }
  return errors;
}
