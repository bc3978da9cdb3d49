import Link from 'next/link';
import type { ReactElement } from 'react';
import { Badge } from '@/app/_components/ui/badge';

export function GroupLinks({ groups }: { readonly groups: readonly string[] }): ReactElement[] {
  return groups.map((group) => (
    <Link
      key={group}
      href={`/nodes/groups/${encodeURIComponent(group)}`}
      className="touch-target rounded-sm hover:brightness-95"
      title={`Show members of ${group}`}
    >
      <Badge>{group}</Badge>
    </Link>
  ));
}
