'use client';
import { useNow } from '@/app/_lib/now';
import { formatAge } from '@/common/base/format';
import { type NodeRow, type NodeSigns, type NodeStatusName, nodeStatus } from '@/common/fleet/node';
import { Status, type StatusKind } from './status';

interface NodeStatusLook {
  readonly kind: StatusKind;
  readonly word: string;
}

export const NODE_STATUS: Readonly<Record<NodeStatusName, NodeStatusLook>> = {
  live: { kind: 'ok', word: 'Live' },
  down: { kind: 'critical', word: 'Down' },
  unreporting: { kind: 'stale', word: 'Up, not reporting' },
  stale: { kind: 'stale', word: 'No data' },
  left: { kind: 'revoked', word: 'Left' },
  pending: { kind: 'pending', word: 'Not reported yet' },
  waiting: { kind: 'pending', word: 'Awaiting approval' },
  quarantined: { kind: 'critical', word: 'Quarantined' },
  revoked: { kind: 'revoked', word: 'Revoked' },
};

type ShownSigns = NodeSigns & Partial<Pick<NodeRow, 'unreachableBehind'>>;

interface NodeStatusProps {
  readonly signs: ShownSigns;
  /** Set if the last report's age is shown beside it. */
  readonly short?: boolean;
}

/** A node's admission and connection status. Becomes stale without new reports. */
export function NodeStatus({ signs, short = false }: NodeStatusProps) {
  const kind = useNow((nowMs) => nodeStatusKind(signs, nowMs));
  const word = useNow((nowMs) => nodeStatusWord(signs, nowMs, short));
  return <Status kind={kind} word={word} />;
}

const UNREACHABLE: NodeStatusLook = { kind: 'stale', word: 'Unreachable' };

function lookOf(signs: ShownSigns, nowMs: number): NodeStatusLook {
  const status = nodeStatus(signs, nowMs);
  const isSilent = status === 'down' || status === 'stale' || status === 'unreporting';
  return isSilent && signs.unreachableBehind ? UNREACHABLE : NODE_STATUS[status];
}

export function nodeStatusKind(signs: ShownSigns, nowMs: number): StatusKind {
  return lookOf(signs, nowMs).kind;
}

/**
 * `Live`, `Down`, `No data for 3 min`, `Not reported yet`, `Quarantined`.
 * @param short without the age
 */
export function nodeStatusWord(signs: ShownSigns, nowMs: number, short = false): string {
  const status = nodeStatus(signs, nowMs);
  const { word } = lookOf(signs, nowMs);
  if (short || status !== 'stale' || signs.lastReportMs === null) return word;
  return `${word} for ${formatAge(nowMs - signs.lastReportMs)}`;
}
