'use client';
import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';

/** For a service that the form has defined. */
export function RemoveService({ name }: { readonly name: string }): ReactElement | null {
  const router = useRouter();
  const [isOpen, setIsOpen] = useState(false);
  const removal = useMutation(
    useTRPC().packs.removeService.mutationOptions({
      onSuccess({ pending }) {
        setIsOpen(false);
        if (pending === '') router.push('/cluster/services');
      },
    }),
  );
  if (!useMayEdit()) return null;
  return (
    <>
      <span role="status" className="text-small text-ink-2">
        {removal.data?.pending}
      </span>
      <Button onClick={() => setIsOpen(true)}>Remove</Button>
      {isOpen && (
        <ConfirmDialog
          title={`Remove ${name}`}
          does="Remove"
          typedName={name}
          busy={removal.isPending}
          error={removal.error?.message}
          onConfirm={() => removal.mutate({ name })}
          onClose={() => setIsOpen(false)}
        >
          <RolloutNotice />
          <p>Its DNS name stops resolving. You can roll this back under Deployments.</p>
        </ConfirmDialog>
      )}
    </>
  );
}
