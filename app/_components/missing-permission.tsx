'use client';

import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { useHasGrant, useRights } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { Grant } from '@/common/admin/user';
import { Button } from './ui/button';
import { EmptyState } from './ui/empty-state';
import { FormError } from './ui/form-error';

const TEXTS: Readonly<Record<Grant, readonly [label: string, allows: string]>> = {
  exec: ['Run commands', 'remote commands and log reading'],
  enforce: ['Enforce rules', 'patch runs and remediation'],
};

/** Replaces a page that needs the permission. */
export function MissingPermission({ grant }: { readonly grant: Grant }): ReactElement {
  const [label, allows] = TEXTS[grant];
  return (
    <EmptyState
      title={`The “${label}” permission is required`}
      action={<GrantButton grant={grant} />}
    >
      It allows {allows} on the nodes that permit them. Nobody has it by default. An admin can grant
      it to an operator or admin in Settings → Users.
    </EmptyState>
  );
}

interface PermissionNoticeProps {
  readonly grant: Grant;
  /** What needs it, such as `Deploying a rule`. */
  readonly action: string;
}

/** Goes above work that needs the permission. Granting it here keeps what was typed. */
export function PermissionNotice({ grant, action }: PermissionNoticeProps): ReactElement | null {
  const { role } = useRights();
  if (useHasGrant(grant) || role === 'viewer') return null;
  return (
    <div
      role="note"
      className="flex flex-wrap items-center gap-3 rounded-md border border-warning/50 p-3"
    >
      <p className="min-w-48 flex-1">
        {action} needs the “{TEXTS[grant][0]}” permission, which your account does not have yet.
        {role !== 'admin' && ' Ask an admin to grant it in Settings → Users.'}
      </p>
      <GrantButton grant={grant} />
    </div>
  );
}

function GrantButton({ grant }: { readonly grant: Grant }): ReactElement | null {
  const { id, role, grants } = useRights();
  const router = useRouter();
  const edit = useMutation(
    useTRPC().users.edit.mutationOptions({ onSuccess: () => router.refresh() }),
  );
  if (role !== 'admin') return null;
  const add = (): void =>
    edit.mutate({ userId: id, role, grants: [...grants, grant], disabled: false });
  return (
    <div className="flex flex-col items-center gap-2">
      <Button variant="primary" busy={edit.isPending} onClick={add}>
        Grant it to my account
      </Button>
      {edit.error && <FormError>{edit.error.message}</FormError>}
    </div>
  );
}
