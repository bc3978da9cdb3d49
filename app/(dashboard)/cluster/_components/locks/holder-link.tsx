import Link from 'next/link';
import type { ReactNode } from 'react';
import type { LockHolder } from '@/common/fleet/zone-locks';

export function HolderLink({ holder }: { readonly holder: LockHolder }): ReactNode {
  if (holder.nodeId === null) return holder.owner;
  return (
    <Link href={`/nodes/${holder.nodeId}`} prefetch={false} className="text-accent hover:underline">
      {holder.owner}
    </Link>
  );
}
