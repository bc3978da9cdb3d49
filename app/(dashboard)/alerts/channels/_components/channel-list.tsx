'use client';
import { useQuery } from '@tanstack/react-query';
import { BellRing } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { ChannelRow } from '@/common/alerting/channel';
import { ChannelTable } from './channel-table';
import { DeliveriesDialog } from './deliveries-dialog';
import { HeartbeatCard } from './heartbeat-card';
import { RemoveChannelDialog } from './remove-channel-dialog';

const ChannelDialog = dynamic(
  () => import('./channel-dialog').then((module) => module.ChannelDialog),
  { ssr: false },
);

const REFRESH_MS = 15_000;

export type ChannelAction = 'edit' | 'remove' | 'look';

interface ChannelListProps {
  readonly first: readonly ChannelRow[];
  readonly mayChange: boolean;
}

/** Notification channels and their delivery status. */
export function ChannelList({ first, mayChange }: ChannelListProps) {
  const trpc = useTRPC();
  const { data, refetch } = useQuery(
    trpc.channels.list.queryOptions(undefined, {
      initialData: [...first],
      refetchInterval: REFRESH_MS,
    }),
  );
  useAlertUpdates(() => void refetch());
  useCopyCall({ title: 'Channels', path: 'channels.list', type: 'query' });
  const [isAdding, setIsAdding] = useState(false);
  const [open, setOpen] = useState<{ of: ChannelRow; action: ChannelAction }>();
  const dialog = {
    onClose() {
      setIsAdding(false);
      setOpen(undefined);
    },
    onDone() {
      setIsAdding(false);
      setOpen(undefined);
      void refetch();
    },
  };
  return (
    <>
      <Card
        flush
        title="Channels"
        actions={
          mayChange && (
            <Button variant="primary" onClick={() => setIsAdding(true)}>
              New channel
            </Button>
          )
        }
      >
        {data.length === 0 ? (
          <EmptyState icon={BellRing} title="No notification channels yet">
            Send notifications by email, to Slack, Teams, Discord, Matrix, ntfy, Pushover or
            PagerDuty, or to your own program. You can test a channel before saving it.
          </EmptyState>
        ) : (
          <ChannelTable
            channels={data}
            mayChange={mayChange}
            onAction={(of, action) => setOpen({ of, action })}
          />
        )}
        {isAdding && <ChannelDialog isFirst={data.length === 0} {...dialog} />}
        {open?.action === 'edit' && <ChannelDialog channel={open.of} {...dialog} />}
        {open?.action === 'look' && <DeliveriesDialog channel={open.of} onClose={dialog.onClose} />}
        {open?.action === 'remove' && (
          <RemoveChannelDialog channel={open.of} isLast={data.length === 1} {...dialog} />
        )}
      </Card>
      <HeartbeatCard mayChange={mayChange} />
    </>
  );
}
