'use client';

import Link from 'next/link';
import type { ReactNode } from 'react';
import { useNow } from '@/app/_lib/now';
import type { NodeRow, NodeSigns } from '@/common/fleet/node';
import { nodeStatus } from '@/common/fleet/node';
import type { HealthSigns } from './health-of';
import { healthOf } from './health-of';
import { Status } from './status';

/** A reporting node's health, linked to its reason. */
export function NodeHealth({
  node,
}: {
  node: NodeSigns & HealthSigns & Pick<NodeRow, 'id'>;
}): ReactNode {
  const isLive = useNow((nowMs) => nodeStatus(node, nowMs) === 'live');
  const health = healthOf(node);
  if (!isLive || health === undefined) return null;
  const { kind, word, source } = health;
  return (
    <Link
      href={source === 'alerts' ? `/alerts?node=${node.id}` : `/nodes/${node.id}/${source}`}
      prefetch={false}
      className="touch-target relative flex w-fit rounded-sm hover:underline"
    >
      <Status kind={kind} word={word} />
    </Link>
  );
}
