import Link from 'next/link';
import type { ReactElement } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { groupsInOrder, type NodeRow } from '@/common/fleet/node';

export function GroupLinks({ node }: { readonly node: NodeRow }): ReactElement[] {
  return groupsInOrder(node).map((group) => (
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
