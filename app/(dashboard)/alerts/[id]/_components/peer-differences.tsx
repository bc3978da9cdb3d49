'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { formatCount } from '@/common/base/format';
import type { PeerDifference } from '@/common/fleet/host-difference';
import { differenceText, subjectText } from './prepare-cause';

const REFRESH_MS = 60_000;
const SHOWN_MAX = 8;

interface PeerDifferencesProps {
  readonly node: { readonly id: string; readonly name: string };
  readonly check: string | null;
}

/** What only the failing node has. Renders nothing without peers or differences. */
export function PeerDifferences({ node, check }: PeerDifferencesProps): ReactElement | null {
  const paused = usePausedAtMs() !== null;
  const { data } = useQuery(
    useTRPC().history.peers.queryOptions(
      { nodeId: node.id, ...(check !== null && { check }) },
      { refetchInterval: !paused && REFRESH_MS, gcTime: 0 },
    ),
  );
  if (!data || data.total === 0) return null;
  const { shared, peers, differences, total } = data;
  const compared = new URLSearchParams({ left: node.id, right: peers[0]?.id ?? '' });
  return (
    <Card flush title="Differs from healthy peers">
      <ol className="py-1.5">
        {differences.slice(0, SHOWN_MAX).map((one) => (
          <li key={subjectText(one)} className="flex flex-wrap items-baseline gap-x-3 px-4 py-1.5">
            <p className="min-w-0 flex-1 basis-56 [overflow-wrap:anywhere] first-letter:uppercase">
              {subjectText(one)}:{' '}
              <span className="text-ink-2">
                {differenceText(one.part, one.value, one.peerValue)}
              </span>
            </p>
            <Changed {...one} />
          </li>
        ))}
      </ol>
      <p className="border-t border-line px-4 py-2 text-small text-ink-3 [overflow-wrap:anywhere]">
        {node.name} compared with {peers.map(({ name }) => name).join(', ')} ({shared.kind}{' '}
        {shared.name}).{' '}
        <Link href={`/history?view=compare&${compared}`} prefetch={false} className="underline">
          {total > SHOWN_MAX ? `${formatCount(total - SHOWN_MAX)} more` : 'Full comparison'}
        </Link>
      </p>
    </Card>
  );
}

function Changed({ changedMs, peerChangedMs }: PeerDifference): ReactElement | null {
  const atMs = changedMs ?? peerChangedMs;
  if (atMs === null) return null;
  return (
    <span className="text-small text-ink-3">
      {changedMs === null ? 'changed on the peers' : 'changed'} <RelativeTime atMs={atMs} />
    </span>
  );
}
