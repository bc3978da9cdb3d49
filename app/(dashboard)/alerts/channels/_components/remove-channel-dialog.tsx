'use client';
import { useMutation } from '@tanstack/react-query';
import { RemoveDialog } from '@/app/_components/ui/remove-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import type { ChannelRow } from '@/common/alerting/channel';
import { formatPlural } from '@/common/base/format';

interface RemoveChannelDialogProps {
  readonly channel: ChannelRow;
  readonly isLast: boolean;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Confirms deleting a channel with its secrets and queued messages. */
export function RemoveChannelDialog({
  channel,
  isLast,
  onDone,
  onClose,
}: RemoveChannelDialogProps) {
  const trpc = useTRPC();
  const remove = useMutation(trpc.channels.remove.mutationOptions({ onSuccess: onDone }));
  const { id, name, waiting, routes } = channel;
  return (
    <RemoveDialog
      name={name}
      removal={remove}
      onConfirm={() => remove.mutate({ id })}
      onClose={onClose}
    >
      <p>The channel’s settings and secrets will be deleted.</p>
      {isLast && <p>This is the only channel. Without it, nobody is notified of any alert.</p>}
      {waiting > 0 && <p>{formatPlural(waiting, 'message')} in the queue will be discarded.</p>}
      {routes.length > 0 && (
        <p>Update the routes that use this channel first: {routes.join(', ')}.</p>
      )}
    </RemoveDialog>
  );
}
