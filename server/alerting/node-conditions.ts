import { type Condition, type Severity, severityOfNode } from '@/common/alerting/alert';
import { deviceCause, sourceOf } from '@/common/alerting/problem-sources';
import { DEVICE_STATE_TEXTS, type NodeState, nodeState } from '@/common/fleet/node';
import { placeOf, type WatchedNode } from '@/server/monitoring/watched-node-queries';

export function nodeKey(nodeId: string): string {
  return `node:${nodeId}`;
}

const WORDS: Readonly<Record<NodeState, string>> = {
  live: 'is reporting',
  down: 'is down: unreachable from its peers and the server',
  unreporting: 'is reachable by its peers but does not report to the server',
  stale: 'has not reported for longer than 30 s',
  left: 'has left the cluster',
  pending: 'has not reported yet',
};

const DEVICE_STATES = { critical: 'down', warning: 'unreporting', unknown: 'stale' } as const;

/**
 * The output of a node alert at this severity.
 * @param last the alert's latest condition
 */
export function nodeText(severity: Severity, last: Condition): string {
  if (sourceOf(last) === 'device') return DEVICE_STATE_TEXTS[DEVICE_STATES[severity]];
  return WORDS[severity === 'critical' ? 'down' : 'unreporting'];
}

/** A node's condition, derived from the shared node status rule. */
export function nodeCondition(node: WatchedNode, nowMs: number): Condition {
  const state = nodeState(node, nowMs);
  const isDevice = node.deviceState !== undefined;
  const severity = isDevice && state === 'stale' ? 'unknown' : severityOfNode(state);
  const reason = severity !== 'ok' && node.pollError ? `. ${node.pollError}` : '';
  return {
    key: nodeKey(node.id),
    kind: 'node',
    ...placeOf(node),
    check: null,
    severity,
    sinceMs: severity === 'ok' ? nowMs : (node.lastReportMs ?? nowMs),
    text: isDevice ? DEVICE_STATE_TEXTS[state] + reason : WORDS[state],
    isFlapping: false,
    ...(isDevice && { causes: [deviceCause(node.id)] }),
  };
}
