'use client';
import { useMutation } from '@tanstack/react-query';
import { RemoveDialog } from '@/app/_components/ui/remove-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import type { UserRow } from '@/common/admin/account';

interface RemoveUserDialogProps {
  readonly user: UserRow;
  readonly onRemoved: () => void;
  readonly onClose: () => void;
}

/** Confirms account deletion. */
export function RemoveUserDialog({ user, onRemoved, onClose }: RemoveUserDialogProps) {
  const trpc = useTRPC();
  const remove = useMutation(trpc.users.remove.mutationOptions({ onSuccess: onRemoved }));
  return (
    <RemoveDialog
      name={user.name}
      does="Remove account"
      removal={remove}
      onConfirm={() => remove.mutate({ userId: user.id })}
      onClose={onClose}
    >
      <p>
        {user.email} will no longer be able to sign in. Their sessions and API tokens are revoked
        within a second, so scripts that use them will fail. Their activity remains in the audit log
        and history.
      </p>
      <p>To keep the account, disable it instead.</p>
    </RemoveDialog>
  );
}
