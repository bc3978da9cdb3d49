'use client';

import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { User } from '@/common/admin/user';
import { Button } from './ui/button';
import { EmptyState } from './ui/empty-state';
import { FormError } from './ui/form-error';

/** Explains the missing permission. An admin can grant it to their own account here. */
export function ExecPermission({ user: { id, role, grants } }: { user: User }): ReactElement {
  const router = useRouter();
  const edit = useMutation(
    useTRPC().users.edit.mutationOptions({ onSuccess: () => router.refresh() }),
  );
  const grant = (): void =>
    edit.mutate({ userId: id, role, grants: [...grants, 'exec'], disabled: false });
  return (
    <EmptyState
      title="The “Run commands” permission is required"
      action={
        role === 'admin' && (
          <Button variant="primary" busy={edit.isPending} onClick={grant}>
            Grant it to my account
          </Button>
        )
      }
    >
      It allows remote commands and log reading on the nodes that permit them, and no user role
      includes it. An admin can grant it to operators and admins in Settings → Users.
      <FormError>{edit.error?.message}</FormError>
    </EmptyState>
  );
}
