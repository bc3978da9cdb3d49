'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { isOpen } from '@/common/packs/rollout';

interface RolloutNoticeProps {
  readonly scope?: string;
  /** What has to wait. */
  readonly subject?: string;
}

const REFRESH_MS = 5_000;

/** Says, before a form is filled in, that its change has to wait for an open rollout. */
export function RolloutNotice({
  scope = GLOBAL_SCOPE,
  subject = 'This change',
}: RolloutNoticeProps): ReactElement | null {
  const { rollouts } = useTRPC();
  const { data } = useQuery(rollouts.list.queryOptions({ scope }, { refetchInterval: REFRESH_MS }));
  const rollout = data?.find(({ state }) => isOpen(state));
  if (rollout === undefined) return null;
  return (
    <p
      role="status"
      className="flex items-start gap-2 rounded-md border border-line p-3 [overflow-wrap:anywhere]"
    >
      <StatusIcon kind="warning" className="mt-0.5" />
      <span>
        {subject} cannot be deployed until the rollout of revision {rollout.firstRevision} ends. You
        can finish it or roll it back under{' '}
        <Link href={`/deployments?${new URLSearchParams({ scope })}`} className="underline">
          Deployments
        </Link>
        .
      </span>
    </p>
  );
}
