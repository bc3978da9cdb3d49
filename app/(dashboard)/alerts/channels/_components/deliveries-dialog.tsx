'use client';
import { useQuery } from '@tanstack/react-query';
import { DeliveryLine } from '@/app/_components/delivery-line';
import { Dialog } from '@/app/_components/ui/dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { ChannelRow } from '@/common/alerting/channel';

interface DeliveriesDialogProps {
  readonly channel: ChannelRow;
  readonly onClose: () => void;
}

/** A channel's recent deliveries and the receiver's responses. */
export function DeliveriesDialog({ channel: { id, name }, onClose }: DeliveriesDialogProps) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(trpc.channels.deliveries.queryOptions({ id }));
  useAlertUpdates(() => void refetch());
  return (
    <Dialog title={`Messages sent to ${name}`} onClose={onClose} className="sm:max-w-2xl">
      {data === undefined && error === null && <Skeleton className="m-4 h-24" />}
      <FormError>{error?.message}</FormError>
      {data?.length === 0 && <p className="p-4 text-ink-2">None yet.</p>}
      {data !== undefined && data.length > 0 && (
        <ul className="py-2">
          {data.map((delivery) => (
            <DeliveryLine key={delivery.id} delivery={delivery} isOfChannel />
          ))}
        </ul>
      )}
    </Dialog>
  );
}
