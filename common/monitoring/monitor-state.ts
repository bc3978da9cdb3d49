import { formatDuration } from '@/common/base/duration';
import { formatExact } from '@/common/base/format';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import { type HeartbeatMonitor, nextHeartbeatMs } from './monitor';
import type { MonitorResult, MonitorStatus, NodeProbeResult } from './monitor-view';
import { durationMs } from './probe-fields';
import type { RoleCounts } from './role-view';

const LATENCIES_MAX = 60;
const MEASURED: ReadonlySet<MonitorResult['state']> = new Set(['ok', 'warning', 'critical']);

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

export interface Heartbeat {
  readonly atMs: number;
  readonly isFailure: boolean;
}

export function failureResult(atMs: number): MonitorResult {
  return plainResult('critical', `the job reported a failure at ${formatExact(atMs, 'UTC')}`);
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
  if (last?.isFailure) return failureResult(last.atMs);
  const dueMs = nextHeartbeatMs(monitor, last?.atMs ?? activeMs);
  const graceMs = durationMs(monitor.grace);
  if (nowMs > dueMs + graceMs) {
    const due = formatExact(dueMs, 'UTC');
    return plainResult(
      'critical',
      `missed the heartbeat due at ${due} (grace time ${formatDuration(graceMs)})`,
    );
  }
  return last === undefined
    ? plainResult('pending', 'waiting for the first heartbeat')
    : plainResult('ok', `last heartbeat at ${lastText}`);
}

export function roleResult(counts: RoleCounts | undefined): MonitorResult {
  const { passing = 0, failing = 0, silent = 0 } = counts ?? {};
  if (passing > 0) return plainResult(failing + silent > 0 ? 'warning' : 'ok', '');
  return plainResult(failing + silent > 0 ? 'critical' : 'unknown', '');
}

export interface StatusPolicy {
  readonly attempts: number;
  readonly intervalMs: number;
  readonly isPaused: boolean;
  /** Delays `unknown` until agents have had time to reconnect. */
  readonly awaitsNodes: boolean;
}

export function nextStatus(
  before: MonitorStatus | undefined,
  result: MonitorResult,
  { attempts, intervalMs, isPaused, awaitsNodes }: StatusPolicy,
  nowMs: number,
): MonitorStatus {
  const failures = (before?.failures ?? 0) + 1;
  const failingSinceMs = before?.failingSinceMs ?? nowMs;
  const waits: Partial<Record<MonitorResult['state'], boolean>> = {
    unknown: awaitsNodes && nowMs - failingSinceMs < RETURN_MS_MAX,
    critical: failures < attempts,
  };
  const confirmed = before?.state ?? 'pending';
  const isSoft =
    confirmed !== 'pending' && confirmed !== result.state && waits[result.state] === true;
  const state = isSoft ? confirmed : result.state;
  return {
    ...result,
    state,
    sinceMs: before?.state === state ? before.sinceMs : nowMs,
    checkedMs: nowMs,
    expiresMs: nowMs + 2 * intervalMs + RETURN_MS_MAX,
    activeMs: isPaused ? null : (before?.activeMs ?? nowMs),
    failures: isSoft ? failures : 0,
    failingSinceMs: isSoft ? failingSinceMs : null,
    hasWorked: hasWorked(before, state),
    latencies: [...(before?.latencies ?? []), result.latencyMs].slice(-LATENCIES_MAX),
  };
}

function hasWorked(before: MonitorStatus | undefined, state: MonitorResult['state']): boolean {
  return before?.hasWorked === true || MEASURED.has(before?.state ?? state) || MEASURED.has(state);
}
