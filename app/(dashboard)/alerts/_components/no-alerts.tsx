'use client';
import { useQuery } from '@tanstack/react-query';
import { BellRing, CircleCheck } from 'lucide-react';
import { ButtonLink } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { sumOfCounts } from '@/common/base/check-counts';
import { formatAge, formatPlural } from '@/common/base/format';

const REFRESH_MS = 15_000;

/** Empty state, with a way to test notifications. */
export function NoAlerts() {
  const trpc = useTRPC();
  const last = useQuery(trpc.alerts.history.queryOptions({ limit: 1 }));
  const checks = useQuery(
    trpc.checks.counts.queryOptions(undefined, { refetchInterval: REFRESH_MS }),
  );
  const channels = useQuery(trpc.channels.list.queryOptions());
  const closedMs = last.data?.rows[0]?.closedMs ?? null;
  const age = useNow((nowMs) => (closedMs === null ? '' : formatAge(nowMs - closedMs)));
  const running = checks.data === undefined ? undefined : sumOfCounts(checks.data.counts);
  const hasChannel = channels.data?.some(({ isOn }) => isOn) ?? true;
  return (
    <EmptyState
      icon={CircleCheck}
      title={age === '' ? 'No open alerts' : `No alerts for ${age}`}
      action={
        <ButtonLink href="/alerts/channels" prefetch={false} icon={BellRing}>
          {hasChannel ? 'Send a test alert' : 'Set up a channel'}
        </ButtonLink>
      }
    >
      {running !== undefined && (
        <p>{formatPlural(running, 'check is running', 'checks are running')} on reporting nodes.</p>
      )}
      {!hasChannel && <p>No channel is configured, so no notifications will be sent.</p>}
    </EmptyState>
  );
}
