'use client';

import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { Grant, User } from '@/common/admin/user';
import { Button } from './ui/button';
import { EmptyState } from './ui/empty-state';
import { FormError } from './ui/form-error';

const TEXTS: Readonly<Record<Grant, readonly [label: string, allows: string]>> = {
  exec: ['Run commands', 'remote commands and log reading'],
  enforce: ['Enforce rules', 'patch runs and remediation'],
};

/** Explains the missing permission. An admin can grant it to their own account here. */
export function MissingPermission({ user, grant }: { user: User; grant: Grant }): ReactElement {
  const { id, role, grants } = user;
  const [label, allows] = TEXTS[grant];
  const router = useRouter();
  const edit = useMutation(
    useTRPC().users.edit.mutationOptions({ onSuccess: () => router.refresh() }),
  );
  const add = (): void =>
    edit.mutate({ userId: id, role, grants: [...grants, grant], disabled: false });
  return (
    <EmptyState
      title={`The “${label}” permission is required`}
      action={
        role === 'admin' && (
          <Button variant="primary" busy={edit.isPending} onClick={add}>
            Grant it to my account
          </Button>
        )
      }
    >
      It allows {allows} on the nodes that permit them, and no user role includes it. An admin can
      grant it to operators and admins in Settings → Users.
      <FormError>{edit.error?.message}</FormError>
    </EmptyState>
  );
}
