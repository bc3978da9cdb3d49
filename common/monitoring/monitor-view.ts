import type { CheckState, ResultState } from '@/common/base/check-state';
import { HANDLINGS, type Handling } from '@/common/base/health';
import type { Availability } from './availability';
import type { CheckSpan } from './check-span';
import type { MonitorDefinition } from './monitor';
import type { MonitorLabel } from './monitor-label';
import type { ProbeResult } from './probe';

export interface NodeProbeResult extends ProbeResult {
  readonly node: string;
  /** It has no result now, and its last result was a failure. */
  readonly wasDown?: boolean;
}

/** One evaluation of a monitor. */
export interface MonitorResult {
  readonly state: CheckState;
  readonly output: string;
  /** Mean over the nodes that reached the target. */
  readonly latencyMs: number | null;
  readonly nodes: readonly NodeProbeResult[];
  /** When the scheduled probe began. */
  readonly startedMs?: number;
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
  readonly isFlapping?: boolean;
  /** Confirmed results for flap detection, oldest first. */
  readonly recent?: readonly ResultState[];
  readonly about?: MonitorLabel;
  /** Recent latencies, oldest first. */
  readonly latencies: readonly (number | null)[];
}

export const RECENT_PROBES_MAX = 50;

/** One probe, or one received or missed heartbeat. */
export interface RecentProbe {
  readonly atMs: number;
  /** Its own result, which retries may not have confirmed. */
  readonly state: CheckState;
  /** For a heartbeat, the time since the job's start signal. */
  readonly latencyMs: number | null;
}

export interface MonitorWarnings {
  /** Settings that may not work as intended; absent if there are none. */
  readonly warnings?: readonly string[];
}

export interface MonitorRow extends MonitorWarnings {
  readonly name: string;
  readonly title: string;
  /** Null if its file is invalid. */
  readonly definition: MonitorDefinition | null;
  /** Null before the first evaluation. */
  readonly status: MonitorStatus | null;
  /** Why its failure does not need attention; otherwise null. */
  readonly handling: Handling | null;
  /** The name of the failed parent that makes it unreachable; absent otherwise. */
  readonly unreachableBehind?: string;
  /** States over the last day. */
  readonly spans: readonly CheckSpan[];
  /** Up to 50, oldest first. */
  readonly recentProbes: readonly RecentProbe[];
  readonly availability: readonly Availability[];
  /** The secret URL of a heartbeat monitor; null for viewers and other types. */
  readonly heartbeatUrl: string | null;
}

export const MONITOR_FILTERS = ['down', 'warning', 'unknown', 'pending', 'up', 'paused'] as const;
export type MonitorFilter = (typeof MONITOR_FILTERS)[number];
/** In the order of the list. A handled monitor has only its handling as a label. */
export const MONITOR_LABELS = [
  ...MONITOR_FILTERS.slice(0, MONITOR_FILTERS.indexOf('pending')),
  ...HANDLINGS,
  ...MONITOR_FILTERS.slice(MONITOR_FILTERS.indexOf('pending')),
];
export type MonitorListLabel = MonitorFilter | Handling;
export const MONITORS_PER_PAGE = 50;
/** Latency samples are stored under this source, with the label `monitor`. */
export const MONITOR_SOURCE = 'monitors';
export const LATENCY_METRIC = 'monitor_latency_seconds';

export interface MonitorPage {
  /** Worst first, then by title. */
  readonly rows: readonly MonitorRow[];
  /** The matches on all pages. */
  readonly names: readonly string[];
  /** Matches by status, ignoring the status filter. */
  readonly counts: Readonly<Record<MonitorFilter, number>>;
  /** Likewise by label, for those that occur. */
  readonly labels: Readonly<Partial<Record<MonitorListLabel, number>>>;
  /** The tags of all monitors. */
  readonly tags: readonly string[];
}

export interface MonitorOutage {
  readonly startMs: number;
  /** Null until a recovery is observed. */
  readonly endMs: number | null;
  /** The output when it began. Empty for outages recorded by version 0.1.0. */
  readonly output: string;
}

export interface MonitorDetail extends MonitorRow {
  /** Up to 100 unplanned outages of the last 90 days, newest first. */
  readonly outages: readonly MonitorOutage[];
  /** Names of the secrets that are stored for its current request. */
  readonly storedSecrets: readonly string[];
  /** Active silences that cover it. */
  readonly silences: readonly {
    readonly id: string;
    readonly kind: 'silence' | 'maintenance';
    readonly createdBy: string;
    readonly endMs: number;
  }[];
}

/** What an import does with one line. */
export interface ImportedLine {
  /** For another tool's export, the monitor's ID or position there. */
  readonly line: number;
  /**
   * `exists`: the monitor exists, so the line is skipped. `unsupported`: a monitor of another tool
   * that is left out; unlike `error`, it does not block the import.
   */
  readonly outcome: 'add' | 'exists' | 'error' | 'unsupported';
  readonly name: string;
  readonly definition: MonitorDefinition | null;
  readonly error: string;
  /** Its name in the other tool. */
  readonly title?: string;
  /** Its settings that are not carried over, or that behave differently. */
  readonly notes?: readonly string[];
}

export interface ImportedChannel {
  readonly name: string;
  readonly outcome: 'add' | 'exists' | 'unsupported';
  /** The destination, without secrets. */
  readonly target: string;
  /** The number of monitors in its new routes. */
  readonly routed: number;
  readonly error: string;
  readonly notes: readonly string[];
}

export interface MonitorImport {
  readonly lines: readonly ImportedLine[];
  /** Why the monitors are not active yet, such as a required approval; otherwise empty. */
  readonly pending: string;
  /** The tool whose export this is. */
  readonly tool?: string;
  readonly channels?: readonly ImportedChannel[];
  /** What else is not carried over from that tool. */
  readonly notes?: readonly string[];
}
