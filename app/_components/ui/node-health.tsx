'use client';

import Link from 'next/link';
import type { ReactNode } from 'react';
import { useNow } from '@/app/_lib/now';
import { PROBLEM_STATES } from '@/common/base/check-counts';
import { type Health, healthOfRank, healthRank, lookOf } from '@/common/base/health';
import { type NodeRow, nodeStatus } from '@/common/fleet/node';
import { currentHealth, OFFLINE_STATES } from '@/common/fleet/node-health';
import { NodeStatus } from './node-status';
import { Status } from './status';

/** Becomes "No data" without new reports. */
export function useHealth(node: Parameters<typeof currentHealth>[0]): Health {
  return healthOfRank(useNow((nowMs) => healthRank(currentHealth(node, nowMs))));
}

/** A node's health without a link, for use inside an option. */
export function HealthLabel({ node }: { node: NodeRow }): ReactNode {
  return <Status {...lookOf(useHealth(node))} />;
}

interface NodeHealthProps {
  readonly node: NodeRow;
  /** Adds the connection status, unless it says the same. */
  readonly withStatus?: boolean;
}

/** A node's health, linked to its reason. */
export function NodeHealth({ node, withStatus = false }: NodeHealthProps): ReactNode {
  const health = useHealth(node);
  const status = useNow((nowMs) => nodeStatus(node, nowMs));
  const addsDetail = status === 'live' || (status === 'stale' && health.state === 'down');
  return (
    <>
      <Link
        href={reasonPath(node, health)}
        prefetch={false}
        className="touch-target relative flex w-fit rounded-sm hover:underline"
      >
        <Status {...lookOf(health)} />
      </Link>
      {withStatus && addsDetail && <NodeStatus signs={node} isHandled={health.handling !== null} />}
    </>
  );
}

function reasonPath({ id, checks }: NodeRow, { state }: Health): string {
  if (state === 'collector-failing' || state === 'needs-setup') return `/nodes/${id}/agent`;
  const problem = PROBLEM_STATES.find((one) => one === state);
  if (state === 'healthy' || (problem && checks[problem] > 0)) return `/nodes/${id}/checks`;
  return problem || OFFLINE_STATES.includes(state) ? `/alerts?node=${id}` : `/nodes/${id}`;
}
