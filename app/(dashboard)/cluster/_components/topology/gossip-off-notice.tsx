'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import type { Topology } from '@/common/fleet/membership-view';
import { zonesWithoutGossip } from './zones-without-gossip';

/** Names the zones whose nodes do not monitor each other. */
export function GossipOffNotice({ topology }: { topology: Topology }) {
  const { data = [] } = useQuery(useTRPC().zones.list.queryOptions(undefined, { gcTime: 0 }));
  const names = zonesWithoutGossip(data, topology.nodes);
  if (names.length === 0) return null;
  return (
    <p className="flex items-start gap-2 rounded-lg border border-line bg-surface px-4 py-3">
      <StatusIcon kind="warning" className="mt-0.5" />
      <span className="[overflow-wrap:anywhere]">
        Gossip is off in {names.length === 1 ? 'zone' : 'zones'} {names.join(', ')}. Nodes there do
        not monitor or discover each other. An admin can enable it under{' '}
        <Link href="/cluster/zones" className="text-accent underline">
          Zones
        </Link>
        .
      </span>
    </p>
  );
}
