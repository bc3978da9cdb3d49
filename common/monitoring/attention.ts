import type { CheckProblem } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import { formatDuration } from '@/common/base/duration';
import {
  type Admission,
  type Attention,
  CLOCK_SKEW_MS_MAX,
  collectorsText,
  DEVICE_STATE_TEXTS,
  type NodeRow,
  type NodeState,
  nodeState,
} from '@/common/fleet/node';

/** Items that need attention, worst first. Missing reports rank above self-reported problems. */
export function attentionOf(
  nodes: readonly NodeRow[],
  problems: readonly CheckProblem[],
  nowMs: number,
): Attention[] {
  const found = [
    ...nodes.flatMap((node) => attentionOfNode(node, nowMs)),
    ...problems.map(attentionOfCheck),
  ];
  const rank = ({ kind }: Attention) => WORST_FIRST.indexOf(kind);
  return found.sort((a, b) => rank(a) - rank(b) || ageOf(a) - ageOf(b));
}

/** Sorts the longest-stale nodes first, but the newest check problems first. */
function ageOf({ check, sinceMs }: Attention): number {
  return check === null ? (sinceMs ?? 0) : -(sinceMs ?? 0);
}

const WORST_FIRST: readonly Attention['kind'][] = [
  'node-quarantined',
  'node-pending',
  'node-down',
  'node-stale',
  'node-unreporting',
  'check-critical',
  'check-warning',
  'check-unknown',
  'clock-skew',
  'collectors-failing',
];

function attentionOfNode(node: NodeRow, nowMs: number): Attention[] {
  const about = { nodeId: node.id, nodeName: node.name, sinceMs: null, check: null, nodes: 1 };
  const waiting = admissionInWords(node.admission);
  if (waiting !== undefined) return [{ ...waiting, ...about }];
  // Unadmitted nodes are not expected to report.
  if (node.admission !== 'active') return [];
  const state = nodeState(node, nowMs);
  const silence = SILENCES[state];
  // Planned maintenance needs no attention.
  if (silence !== undefined && (node.maintenance?.untilMs ?? 0) > nowMs) return [];
  const text = node.deviceState && { text: DEVICE_STATE_TEXTS[state] };
  if (silence !== undefined) return [{ ...about, ...silence, ...text, sinceMs: node.lastReportMs }];
  return state === 'live' ? complaintsOf(node).map((problem) => ({ ...problem, ...about })) : [];
}

/** A node that left gracefully needs no attention. */
const SILENCES: Readonly<Partial<Record<NodeState, Pick<Attention, 'kind' | 'text'>>>> = {
  down: { kind: 'node-down', text: 'is down: unreachable from its peers and the server' },
  stale: { kind: 'node-stale', text: 'is not reporting; showing the last reported data' },
  unreporting: {
    kind: 'node-unreporting',
    text: 'is reachable from its peers but is not reporting to the server',
  },
};

const CHECK_KINDS: Readonly<Record<CheckState, Attention['kind']>> = {
  critical: 'check-critical',
  warning: 'check-warning',
  unknown: 'check-unknown',
  stale: 'check-unknown',
  pending: 'check-unknown',
  ok: 'check-unknown',
};

/** A check failing on many nodes is one item. */
function attentionOfCheck({ state, check, output, nodes, ...at }: CheckProblem): Attention {
  const { nodeId, nodeName, sinceMs } = at;
  const text = `${check} is ${state}${output === '' ? '' : `: ${output}`}`;
  return { kind: CHECK_KINDS[state], nodeId, nodeName, sinceMs, check, nodes, text };
}

function complaintsOf(node: NodeRow): Pick<Attention, 'kind' | 'text'>[] {
  const problems: Pick<Attention, 'kind' | 'text'>[] = [];
  const skew = skewText(node.clockSkewMs);
  if (skew !== undefined) problems.push({ kind: 'clock-skew', text: skew });
  if (node.collectorsFailing > 0) {
    problems.push({ kind: 'collectors-failing', text: collectorsText(node) });
  }
  return problems;
}

function admissionInWords(admission: Admission): Pick<Attention, 'kind' | 'text'> | undefined {
  if (admission === 'quarantined') {
    return { kind: 'node-quarantined', text: 'is quarantined: duplicate identity' };
  }
  if (admission === 'pending') return { kind: 'node-pending', text: 'is awaiting approval' };
  return undefined;
}

/** @returns `undefined` if the skew is acceptable or unknown */
export function skewText(clockSkewMs: number | null): string | undefined {
  if (clockSkewMs === null || Math.abs(clockSkewMs) <= CLOCK_SKEW_MS_MAX) return undefined;
  const direction = clockSkewMs > 0 ? 'ahead of' : 'behind';
  return `clock is ${formatDuration(Math.abs(clockSkewMs))} ${direction} the server`;
}
