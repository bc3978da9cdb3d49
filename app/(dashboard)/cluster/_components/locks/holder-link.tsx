import Link from 'next/link';
import type { ReactNode } from 'react';
import { useNodeRows } from '@/app/_lib/use-node-rows';
import type { LockHolder } from '@/common/fleet/zone-locks';

export function HolderLink({ holder }: { readonly holder: LockHolder }): ReactNode {
  const node = useNodeRows(holder.nodeId === null ? [] : [holder.nodeId]).get(holder.nodeId ?? '');
  if (holder.nodeId === null) return holder.owner;
  // The owner names the host, whose node may have another name.
  const isNamed = node === undefined || holder.owner.split(' ')[0] === node.name;
  return (
    <Link href={`/nodes/${holder.nodeId}`} prefetch={false} className="text-accent hover:underline">
      {isNamed ? holder.owner : `${node.name} (${holder.owner})`}
    </Link>
  );
}
