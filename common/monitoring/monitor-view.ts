import type { CheckState } from '@/common/base/check-state';
import type { Availability } from './availability';
import type { CheckSpan } from './check-span';
import type { MonitorDefinition } from './monitor';
import type { ProbeResult } from './probe';

export interface NodeProbeResult extends ProbeResult {
  readonly node: string;
}

/** One evaluation of a monitor. */
export interface MonitorResult {
  readonly state: CheckState;
  readonly output: string;
  /** Mean over the nodes that reached the target. */
  readonly latencyMs: number | null;
  readonly nodes: readonly NodeProbeResult[];
}

export interface MonitorStatus extends MonitorResult {
  readonly sinceMs: number;
  readonly checkedMs: number;
  /** The status is stale if it is not updated by then. */
  readonly expiresMs: number;
  /** When it was created or resumed; null while paused. */
  readonly activeMs: number | null;
  /** Consecutive failures that have not changed the state yet. */
  readonly failures: number;
  readonly failingSinceMs: number | null;
  /** Whether it has ever had a measured result. */
  readonly hasWorked?: boolean;
  /** Recent latencies, oldest first. */
  readonly latencies: readonly (number | null)[];
}

export interface MonitorRow {
  readonly name: string;
  readonly title: string;
  /** Null if its file is invalid. */
  readonly definition: MonitorDefinition | null;
  /** Null before the first evaluation. */
  readonly status: MonitorStatus | null;
  /** States over the last day. */
  readonly spans: readonly CheckSpan[];
  readonly availability: readonly Availability[];
  /** The secret URL of a heartbeat monitor; null for viewers and other types. */
  readonly heartbeatUrl: string | null;
}

/** The states of the monitors that are not paused. */
export function activeMonitorStates(monitors: readonly MonitorRow[]): readonly CheckState[] {
  return monitors
    .filter(({ definition }) => !definition?.paused)
    .map(({ status }) => status?.state ?? 'pending');
}
