import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';

/** Warns while the zone that a node joins has no DNS to connect to. */
export function DnsHint({ zone }: { readonly zone: string }): ReactElement {
  const name = zone.trim() || 'default';
  const { data } = useQuery(useTRPC().zones.list.queryOptions(undefined, { staleTime: 0 }));
  const row = data?.find((each) => each.name === name);
  if (data === undefined || (row?.hasGossip && row.hasDns))
    return <>Connects systemd-resolved to the agent.</>;
  return (
    <span role="status" className="text-warning">
      This step of the installation will fail until gossip and DNS are on for zone {name}.{' '}
      <Link href="/cluster" target="_blank" className="underline">
        Enable them on the Cluster page
      </Link>
      .
    </span>
  );
}
