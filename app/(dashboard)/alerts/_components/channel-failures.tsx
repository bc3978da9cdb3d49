'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { StatusIcon } from '@/app/_components/ui/status';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { ChannelRow } from '@/common/alerting/channel';
import { failureText } from './prepare-failures';

const REFRESH_MS = 15_000;

/** Warns that channels are failing to deliver notifications. */
export function ChannelFailures({ first }: { readonly first: readonly ChannelRow[] }) {
  const trpc = useTRPC();
  const { data, refetch } = useQuery(
    trpc.channels.list.queryOptions(undefined, {
      initialData: [...first],
      refetchInterval: REFRESH_MS,
    }),
  );
  useAlertUpdates(() => void refetch());
  const failing = data.filter(({ isOn, trouble }) => isOn && trouble !== null);
  return (
    <div role="alert" className="flex flex-col gap-1 empty:hidden">
      {failing.map((channel) => (
        <ChannelFailure key={channel.id} channel={channel} />
      ))}
    </div>
  );
}

function ChannelFailure({ channel }: { readonly channel: ChannelRow }) {
  const words = useNow((nowMs) => failureText(channel, nowMs));
  return (
    <p className="flex items-start gap-2 rounded-md bg-critical-tint px-3 py-2">
      <StatusIcon kind="critical" className="mt-0.5" />
      <span className="min-w-0 [overflow-wrap:anywhere]">
        <Link
          href="/alerts/channels"
          prefetch={false}
          className="touch-target rounded-sm font-medium text-critical hover:underline"
        >
          {words}
        </Link>{' '}
        {channel.trouble?.reason}
      </span>
    </p>
  );
}
