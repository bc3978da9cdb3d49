'use client';

import { useNow } from '@/app/_lib/now';
import { worstOf } from '@/common/base/check-counts';
import { isProblem } from '@/common/base/check-state';
import type { NodeRow, NodeSigns } from '@/common/fleet/node';
import { nodeStatus } from '@/common/fleet/node';
import { CheckStatus } from './check-status';
import { Status } from './status';

/** The worst state of a node's checks. It is not shown for a node that is not reporting. */
export function NodeHealth({
  node,
}: {
  node: NodeSigns & Pick<NodeRow, 'checks' | 'collectorsFailing'>;
}) {
  const isLive = useNow((nowMs) => nodeStatus(node, nowMs) === 'live');
  const worst = worstOf(node.checks);
  if (!isLive || worst === undefined) return null;
  if (isProblem(worst) || node.checks.ok === 0) return <CheckStatus state={worst} />;
  if (node.collectorsFailing > 0) return <Status kind="warning" word="Incomplete data" />;
  return <Status kind="ok" word="Healthy" />;
}
