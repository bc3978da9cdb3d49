import { formatDuration } from '@/common/base/duration';
import { formatExact } from '@/common/base/format';
import { type HeartbeatMonitor, nextHeartbeatMs } from './monitor';
import type { MonitorResult, NodeProbeResult } from './monitor-view';
import { durationMs } from './probe-fields';
import type { RoleCounts } from './role-view';

export function plainResult(state: MonitorResult['state'], output: string): MonitorResult {
  return { state, output, latencyMs: null, nodes: [] };
}

/** Combines the results of the probing nodes. */
export function quorumResult(nodes: readonly NodeProbeResult[], quorum: number): MonitorResult {
  const [down, missing, warning, up] = (['critical', 'unknown', 'warning', 'ok'] as const).map(
    (wanted) => nodes.filter(({ state }) => state === wanted),
  ) as [NodeProbeResult[], NodeProbeResult[], NodeProbeResult[], NodeProbeResult[]];
  const latencies = nodes.flatMap(({ latencyMs }) => latencyMs ?? []);
  const latencyMs =
    latencies.length === 0 ? null : latencies.reduce((sum, one) => sum + one) / latencies.length;
  const describe = (some: readonly NodeProbeResult[]) =>
    some.map(({ node, output }) => `${output} (from ${node})`).join('; ');
  const base = { latencyMs, nodes };
  if (down.length >= quorum) return { ...base, state: 'critical', output: describe(down) };
  const [reached] = [...warning, ...up];
  const others = describe([...down, ...missing]);
  // The nodes without a result might complete the quorum.
  if (reached === undefined || (down.length > 0 && down.length + missing.length >= quorum)) {
    return { ...base, state: 'unknown', output: others };
  }
  return {
    ...base,
    state: reached.state,
    output: others === '' ? reached.output : `${reached.output}; ${others}`,
  };
}

/** Losing the nodes that saw the target down is not a recovery. */
export function withLostVotes(
  result: MonitorResult,
  before: readonly NodeProbeResult[],
  quorum: number,
): MonitorResult {
  const isDown = ({ state, wasDown = false }: NodeProbeResult): boolean =>
    wasDown || state === 'critical';
  const failed = before.filter(isDown).map(({ node }) => node);
  const unlisted = failed.filter((name) => !result.nodes.some(({ node }) => node === name));
  const lostVote = (node: string, output: string): NodeProbeResult => ({
    node,
    state: 'unknown',
    output,
    latencyMs: null,
    wasDown: true,
  });
  if (result.nodes.length === 0)
    return { ...result, nodes: unlisted.map((node) => lostVote(node, result.output)) };
  const nodes = result.nodes.map((one) => {
    if (one.state !== 'unknown') return one;
    if (failed.includes(one.node)) return lostVote(one.node, one.output);
    // A node that was picked automatically keeps its vote until a replacement has a result.
    const replaced = unlisted.pop();
    return replaced === undefined ? one : lostVote(replaced, 'no result since its last failure');
  });
  const isUnsure = result.state !== 'critical' && nodes.filter(isDown).length >= quorum;
  return { ...result, nodes, state: isUnsure ? 'unknown' : result.state };
}

export interface Heartbeat {
  readonly atMs: number;
  readonly isFailure: boolean;
  /** The job's reason for a failure. */
  readonly message?: string;
}

export function failureResult(atMs: number, message = ''): MonitorResult {
  const failure = `the job reported a failure at ${formatExact(atMs, 'UTC')}`;
  return plainResult('critical', message === '' ? failure : `${failure}: ${message}`);
}

/** Adds a run that started and has not ended. It may take the grace time, unless that is zero. */
export function withRunningJob(
  result: MonitorResult,
  { grace }: HeartbeatMonitor,
  startedMs: number,
  nowMs: number,
): MonitorResult {
  const [started, graceMs] = [formatExact(startedMs, 'UTC'), durationMs(grace)];
  const isOverdue = graceMs > 0 && nowMs > startedMs + graceMs;
  if (!isOverdue) return { ...result, output: `${result.output}; running since ${started}` };
  return plainResult(
    'critical',
    `the job started at ${started} and did not finish within the grace time of ${formatDuration(graceMs)}`,
  );
}

/** When the next heartbeat is expected, excluding the grace time. */
export function heartbeatDueMs(
  monitor: HeartbeatMonitor,
  received: Heartbeat | undefined,
  activeMs: number,
): number {
  return nextHeartbeatMs(monitor, Math.max(received?.atMs ?? activeMs, activeMs));
}

/** @param activeMs when the monitor was created or resumed */
export function heartbeatResult(
  monitor: HeartbeatMonitor,
  received: Heartbeat | undefined,
  activeMs: number,
  nowMs: number,
): MonitorResult {
  const last = received !== undefined && received.atMs >= activeMs ? received : undefined;
  const lastText = last && formatExact(last.atMs, 'UTC');
  if (last?.isFailure) return failureResult(last.atMs, last.message);
  const dueMs = heartbeatDueMs(monitor, received, activeMs);
  const graceMs = durationMs(monitor.grace);
  if (nowMs > dueMs + graceMs) {
    const due = formatExact(dueMs, 'UTC');
    return plainResult(
      'critical',
      `missed the heartbeat due at ${due} (grace time ${formatDuration(graceMs)})`,
    );
  }
  return last === undefined
    ? plainResult(
        'pending',
        `waiting for the ${received === undefined ? 'first' : 'next'} heartbeat`,
      )
    : plainResult('ok', `last heartbeat at ${lastText}`);
}

export function roleResult(counts: RoleCounts | undefined): MonitorResult {
  const { passing = 0, failing = 0, silent = 0 } = counts ?? {};
  if (passing > 0) return plainResult(failing + silent > 0 ? 'warning' : 'ok', '');
  return plainResult(failing + silent > 0 ? 'critical' : 'unknown', '');
}
