'use client';
import { useMutation } from '@tanstack/react-query';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { useTRPCClient } from '@/app/_lib/trpc';
import { Button } from './ui/button';

const ConfirmDialog = dynamic(
  () => import('./ui/confirm-dialog').then((module) => module.ConfirmDialog),
  { ssr: false },
);

interface ForgetItemButtonProps {
  readonly nodeId: string;
  readonly item: string;
}

/** Stops expecting an item, after confirmation. */
export function ForgetItemButton({ nodeId, item }: ForgetItemButtonProps) {
  const client = useTRPCClient();
  const [isOpen, setOpen] = useState(false);
  const forget = useMutation({
    mutationFn: () => client.checks.forgetItem.mutate({ nodeId, item }),
    onSuccess: () => setOpen(false),
  });
  return (
    <>
      <Button
        aria-label={`Forget ${item}`}
        title="This change is intended. Close its alert."
        busy={forget.isPending}
        disabled={forget.isSuccess}
        onClick={() => {
          forget.reset();
          setOpen(true);
        }}
      >
        Forget
      </Button>
      {isOpen && (
        <ConfirmDialog
          title={`Forget ${item}`}
          does="Forget"
          busy={forget.isPending}
          error={forget.error?.message}
          onConfirm={() => forget.mutate()}
          onClose={() => setOpen(false)}
        >
          <p>{item} will no longer be monitored on this node until it is seen again.</p>
        </ConfirmDialog>
      )}
    </>
  );
}
