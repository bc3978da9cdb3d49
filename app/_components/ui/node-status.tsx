'use client';
import { useNow } from '@/app/_lib/now';
import { formatAge } from '@/common/base/format';
import { HEALTH_STATES } from '@/common/base/health';
import { type NodeSigns, type NodeStatusName, nodeStatus } from '@/common/fleet/node';
import { STATUS_HEALTH } from '@/common/fleet/node-health';
import { Status, type StatusKind } from './status';

const WORDS: Partial<Record<NodeStatusName, string>> = {
  live: 'Live',
  pending: 'Not reported yet',
};

export function statusLook(status: NodeStatusName): { kind: StatusKind; word: string } {
  const { kind, word } = HEALTH_STATES[STATUS_HEALTH[status]];
  return { kind, word: WORDS[status] ?? word };
}

interface NodeStatusProps {
  readonly signs: NodeSigns;
  /** Whether it is handled if the node is not live. */
  readonly isHandled?: boolean;
  /** Set if the last report's age is shown beside it. */
  readonly short?: boolean;
}

/** A node's admission and connection status. Becomes stale without new reports. */
export function NodeStatus({ signs, isHandled = false, short = false }: NodeStatusProps) {
  const status = useNow((nowMs) => nodeStatus(signs, nowMs));
  const { lastReportMs } = signs;
  const hasAge = !short && status === 'stale' && lastReportMs !== null;
  const age = useNow((nowMs) => (hasAge ? ` for ${formatAge(nowMs - lastReportMs)}` : ''));
  const { kind, word } = statusLook(status);
  return <Status kind={kind} word={word + age} isMuted={status !== 'live' && isHandled} />;
}
