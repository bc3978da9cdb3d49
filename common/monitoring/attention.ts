import type { CheckProblem } from '@/common/base/check-counts';
import { formatDuration } from '@/common/base/duration';
import { byHealth, type Handling } from '@/common/base/health';
import {
  type Attention,
  CLOCK_SKEW_MS_MAX,
  collectorsText,
  DEVICE_STATE_TEXTS,
  type NodeRow,
  type NodeStatusName,
  nodeState,
  nodeStatus,
} from '@/common/fleet/node';
import { agentProblems } from '@/common/fleet/node-health';

/** Worst first. Among equals, the newest check problems come first, otherwise the oldest. */
export function byAttention(one: Attention, other: Attention): number {
  const ageOf = ({ check, sinceMs }: Attention) => (sinceMs ?? 0) * (check === null ? 1 : -1);
  return byHealth(one, other) || ageOf(one) - ageOf(other);
}

export const STATUS_PROBLEMS: Partial<Record<NodeStatusName, Pick<Attention, 'kind' | 'text'>>> = {
  quarantined: { kind: 'node-quarantined', text: 'is quarantined: duplicate identity' },
  waiting: { kind: 'node-pending', text: 'is awaiting approval' },
  down: { kind: 'node-down', text: 'is down: unreachable from its peers and the server' },
  stale: { kind: 'node-stale', text: 'is not reporting' },
  unreporting: {
    kind: 'node-unreporting',
    text: 'is reachable from its peers but is not reporting to the server',
  },
};

/** A node's own problems, without those of its checks. */
export function attentionOfNode(node: NodeRow, nowMs: number): Attention[] {
  const { id: nodeId, name: nodeName } = node;
  const path = `/nodes/${nodeId}`;
  const about = { nodeId, nodeName, title: nodeName, path, sinceMs: null, check: null, nodes: 1 };
  const status = nodeStatus(node, nowMs);
  const problem = STATUS_PROBLEMS[status];
  if (problem !== undefined) {
    const sinceMs = node.admission === 'active' ? node.lastReportMs : null;
    const text = node.deviceState ? DEVICE_STATE_TEXTS[nodeState(node, nowMs)] : problem.text;
    return [{ ...about, ...node.health, kind: problem.kind, text, sinceMs }];
  }
  return (status === 'live' ? agentProblems(node) : []).map((health) => ({
    ...about,
    ...health,
    ...(health.state === 'clock-skew'
      ? { kind: 'clock-skew', text: skewText(node.clockSkewMs) ?? '' }
      : { kind: 'collectors-failing', text: collectorsText(node), path: `${path}/agent` }),
  }));
}

/** A check failing on many nodes is one item for each handling. */
export function attentionOfCheck({
  output,
  ...problem
}: CheckProblem & { readonly handling: Handling | null }): Attention {
  const { check, state, nodeId } = problem;
  return {
    ...problem,
    kind: state === 'critical' || state === 'warning' ? `check-${state}` : 'check-unknown',
    title: output || check,
    text: `${check} is ${state}${output === '' ? '' : `: ${output}`}`,
    path: `/checks/${encodeURIComponent(check)}?node=${nodeId}`,
  };
}

/** @returns `undefined` if the skew is acceptable or unknown */
export function skewText(clockSkewMs: number | null): string | undefined {
  if (clockSkewMs === null || Math.abs(clockSkewMs) <= CLOCK_SKEW_MS_MAX) return undefined;
  const direction = clockSkewMs > 0 ? 'ahead of' : 'behind';
  return `clock is ${formatDuration(Math.abs(clockSkewMs))} ${direction} the server`;
}
