'use client';
import { useMutation } from '@tanstack/react-query';
import { useTRPCClient } from '@/app/_lib/trpc';
import { Button } from './ui/button';

interface ForgetItemButtonProps {
  readonly nodeId: string;
  readonly item: string;
}

/** Stops expecting an item. It needs no confirmation, because an item that returns is learned again. */
export function ForgetItemButton({ nodeId, item }: ForgetItemButtonProps) {
  const client = useTRPCClient();
  const forget = useMutation({
    mutationFn: () => client.checks.forgetItem.mutate({ nodeId, item }),
  });
  return (
    <>
      <Button
        aria-label={`Forget ${item}`}
        title="This change is intended. Close its alert."
        busy={forget.isPending}
        disabled={forget.isSuccess}
        onClick={() => forget.mutate()}
      >
        Forget
      </Button>
      {forget.error !== null && (
        <span role="alert" className="basis-full text-critical">
          {forget.error.message}
        </span>
      )}
    </>
  );
}
