import type { CheckState, ResultState } from '@/common/base/check-state';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import { FLAP_BOUNDS } from './check-flapping';
import {
  afterResult,
  type CheckLifecycle,
  type CheckPolicy,
  newCheckLifecycle,
} from './check-lifecycle';
import type { MonitorResult, MonitorStatus } from './monitor-view';

const LATENCIES_MAX = 60;
const MEASURED: ReadonlySet<CheckState> = new Set(['ok', 'warning', 'critical']);

export interface StatusPolicy {
  readonly attempts: number;
  readonly intervalMs: number;
  readonly isPaused: boolean;
  /** Delays `unknown` until agents have had time to reconnect. */
  readonly awaitsNodes: boolean;
}

/** Applies a result with the retries and flap detection of checks. */
export function nextStatus(
  before: MonitorStatus | undefined,
  result: MonitorResult,
  policy: StatusPolicy,
  nowMs: number,
): MonitorStatus {
  const confirmed = before?.state ?? 'pending';
  const { soft, recent, isFlapping } = nextLifecycle(before, result, policy, nowMs);
  const state = soft === null ? result.state : confirmed;
  const latencyMs = result.latencyMs && Math.round(result.latencyMs * 100) / 100;
  return {
    ...result,
    state,
    sinceMs: before?.state === state ? before.sinceMs : nowMs,
    checkedMs: nowMs,
    expiresMs: nowMs + 2 * policy.intervalMs + RETURN_MS_MAX,
    activeMs: policy.isPaused ? null : (before?.activeMs ?? nowMs),
    // A missing result is not an attempt, or one failure after a node's restart would alert.
    failures: soft === null ? 0 : soft.attempt - Number(result.state === 'unknown'),
    failingSinceMs: soft?.sinceNowMs ?? null,
    hasWorked: before?.hasWorked === true || MEASURED.has(confirmed) || MEASURED.has(state),
    isFlapping,
    recent,
    latencies: [...(before?.latencies ?? []), latencyMs].slice(-LATENCIES_MAX),
  };
}

function nextLifecycle(
  before: MonitorStatus | undefined,
  { state, output }: MonitorResult,
  policy: StatusPolicy,
  nowMs: number,
): CheckLifecycle {
  // Wall time, because the status moves between servers.
  const at = { nowMs, wallMs: nowMs };
  const fresh = newCheckLifecycle(at);
  if (state === 'pending' || state === 'stale') return fresh;
  const {
    state: confirmed = 'pending',
    failures = 0,
    failingSinceMs = null,
    recent = [],
    isFlapping = false,
  } = before ?? {};
  const soft =
    failingSinceMs === null ? null : { state, attempt: failures, sinceNowMs: failingSinceMs };
  const result = { state, output, perfdata: [], durationMs: 0, holds: false };
  return afterResult(
    { ...fresh, soft, recent, isFlapping },
    result,
    checkPolicy(confirmed, state, policy),
    at,
  ).life;
}

/** A certificate warning lasts for weeks, so a failure during a warning is also retried. */
function checkPolicy(
  from: CheckState,
  to: ResultState,
  { attempts, awaitsNodes }: StatusPolicy,
): CheckPolicy {
  const isRetried = to !== 'unknown' && to !== from && from !== 'critical';
  return {
    ...FLAP_BOUNDS,
    attempts: isRetried ? attempts : 1,
    forMs: to === 'unknown' && awaitsNodes && MEASURED.has(from) ? RETURN_MS_MAX : 0,
    delay: null,
    staleAfterMs: Number.POSITIVE_INFINITY,
  };
}
