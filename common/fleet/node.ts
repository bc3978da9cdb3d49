import type { CheckCounts, CheckProblem } from '@/common/base/check-counts';
import type { FactValue } from '@/common/base/fact';
import type { Health, HealthState } from '@/common/base/health';
import { formatPlural } from '../base/format';
import type { PeerVerdict } from './peer-verdict';

/**
 * Liveness states shared by all pages, alerts and commands. `nodeState` derives them from the last
 * report's age and peer observations.
 */
export const NODE_STATES = ['live', 'down', 'unreporting', 'stale', 'left', 'pending'] as const;
export type NodeState = (typeof NODE_STATES)[number];

/** An agent reports at least this often, even if only as a heartbeat. */
export const REPORT_INTERVAL_MS = 10_000;
export const STALE_AFTER_MS = 3 * REPORT_INTERVAL_MS;

/** Maximum agent reconnection backoff. */
export const RECONNECT_MS_MAX = 60_000;
/** Time for an agent to back off, reconnect and report after a server outage. */
export const RETURN_MS_MAX = RECONNECT_MS_MAX + STALE_AFTER_MS;

/** A device's last result expires after three of the longest polling intervals. */
export const DEVICE_STALE_AFTER_MS = 900_000;

/** Greater clock skew needs attention. */
export const CLOCK_SKEW_MS_MAX = 30_000;

/**
 * `down` and `left`: declared by peers within seconds and confirmed by the server, with no report
 * since. `live`: reported within three intervals. After that, `unreporting` if reporting peers can
 * reach it, otherwise `stale`. `pending`: has never reported. A device's state is decided by its polls.
 */
export function nodeState(
  { lastReportMs, peers, deviceState }: LivenessFields,
  nowMs: number,
): NodeState {
  if (deviceState !== undefined) return unlessExpired(deviceState, nowMs - (lastReportMs ?? 0));
  if (lastReportMs === null) return 'pending';
  const isGone = (peers?.confirmedMs ?? Number.NEGATIVE_INFINITY) >= lastReportMs;
  if (isGone && peers?.state === 'dead') return 'down';
  if (isGone && peers?.state === 'left') return 'left';
  if (nowMs - lastReportMs <= STALE_AFTER_MS) return 'live';
  return peers?.state === 'alive' ? 'unreporting' : 'stale';
}

function unlessExpired(deviceState: NodeState, ageMs: number): NodeState {
  return deviceState === 'live' && ageMs > DEVICE_STALE_AFTER_MS ? 'stale' : deviceState;
}

/** The fields that determine liveness. */
type LivenessFields = Pick<NodeRow, 'lastReportMs' | 'peers' | 'deviceState'>;

/** The meaning of the states of an SNMP device. */
export const DEVICE_STATE_TEXTS: Readonly<Record<NodeState, string>> = {
  live: 'responds to SNMP',
  down: 'does not respond to SNMP',
  unreporting: 'responds to SNMP, but cannot be read',
  stale: 'is not being polled; its status is unknown',
  left: 'is not being polled',
  pending: 'has not been polled yet',
};

/** A node's key metrics. Null means unknown. */
export interface NodeVitals {
  readonly cpuPercent: number | null;
  readonly memoryPercent: number | null;
  readonly memoryTotalBytes: number | null;
  /** The fullest file system. */
  readonly diskPercent: number | null;
  readonly diskTotalBytes: number | null;
  readonly diskUsedBytes: number | null;
  readonly diskMount: string | null;
  readonly load1: number | null;
  readonly cpuCount: number | null;
  readonly uptimeSeconds: number | null;
}

/**
 * A node's admission: `pending` until approved, `quarantined` while its identity is duplicated, or
 * `revoked`.
 */
export const ADMISSIONS = ['active', 'pending', 'quarantined', 'revoked'] as const;
export type Admission = (typeof ADMISSIONS)[number];

/**
 * Displayed node statuses. Admission takes precedence, since unadmitted nodes are not expected to
 * report. `waiting` means awaiting approval.
 */
export const NODE_STATUSES = [...NODE_STATES, 'waiting', 'quarantined', 'revoked'] as const;
export type NodeStatusName = (typeof NODE_STATUSES)[number];

/** The fields that determine a node's status. */
export type NodeSigns = Pick<NodeRow, 'admission' | 'lastReportMs' | 'peers' | 'deviceState'>;

export function nodeStatus(signs: NodeSigns, nowMs: number): NodeStatusName {
  const { admission } = signs;
  if (admission === 'active') return nodeState(signs, nowMs);
  return admission === 'pending' ? 'waiting' : admission;
}

/** `1 failing collector, 2 collectors need set-up`; empty if all work. */
export function collectorsText({
  collectorsFailing,
  collectorsUnconfigured,
}: Pick<NodeRow, 'collectorsFailing' | 'collectorsUnconfigured'>): string {
  const errors = collectorsFailing - collectorsUnconfigured;
  return [
    errors > 0 && formatPlural(errors, 'failing collector'),
    collectorsUnconfigured > 0 &&
      `${formatPlural(collectorsUnconfigured, 'collector needs', 'collectors need')} set-up`,
  ]
    .filter(Boolean)
    .join(', ');
}

/** A node's groups, those that were assigned or configured first. */
export function groupsInOrder({
  groups,
  configuredGroups = [],
  memberOf,
}: Pick<NodeRow, 'groups' | 'configuredGroups' | 'memberOf'>): readonly string[] {
  return [...new Set([...groups, ...configuredGroups, ...memberOf])];
}

export type NodeCounts = Readonly<Record<NodeStatusName, number>>;

/** Planned maintenance: alerts are suppressed and availability is not affected. */
export interface NodeMaintenance {
  /** End of the last active maintenance silence. */
  readonly untilMs: number;
  readonly by: string;
  readonly reason: string;
}

/** Summary of a node. */
export interface NodeRow {
  readonly id: string;
  /**
   * Its worst problem that needs attention, or else its worst handled one. The state of a healthy
   * node is `healthy`, never `ok`.
   */
  readonly health: Health;
  /** The states in which every check is acknowledged or suppressed. Absent if there is none. */
  readonly handledCheckStates?: readonly HealthState[];
  readonly admission: Admission;
  /** Null unless in maintenance, which ends at `untilMs`. */
  readonly maintenance: NodeMaintenance | null;
  /** The display name, else the configured name, else the host name. */
  readonly name: string;
  readonly hostname: string;
  /** Groups assigned on the server. */
  readonly groups: readonly string[];
  /** Groups set in the agent's configuration; absent if there are none. */
  readonly configuredGroups?: readonly string[];
  /** All groups: assigned, configured and detected. */
  readonly memberOf: readonly string[];
  readonly lastReportMs: number | null;
  /** Its state according to peers; null if it reports and is not suspected. */
  readonly peers: PeerVerdict | null;
  /** Only for an SNMP device: the state that its polls have confirmed. */
  readonly deviceState?: NodeState;
  readonly vitals: NodeVitals;
  /** Such as `Debian GNU/Linux 12`; null until reported. */
  readonly os: string | null;
  readonly agentVersion: string;
  /** The commit of the agent's build; empty if it is unknown. */
  readonly agentCommit: string;
  /** Collectors in error or missing their configuration. */
  readonly collectorsFailing: number;
  /** Those of `collectorsFailing` that only need to be set up. */
  readonly collectorsUnconfigured: number;
  /** The worst open alert that the server raised for it, such as a metric rule's; null if none. */
  readonly serverAlert: 'critical' | 'warning' | 'unknown' | null;
  /** The name of the failed parent that makes it unreachable; otherwise null. */
  readonly unreachableBehind: string | null;
  /** Applicable checks by last reported state. */
  readonly checks: CheckCounts;
  /** Agent's clock minus server's, at the last session; null before the first. */
  readonly clockSkewMs: number | null;
}

export interface NodeDetail extends NodeRow {
  readonly displayName: string;
  /** The person or team responsible for it; empty if not set. */
  readonly owner: string;
  /** Plain text that its alerts show; empty if not set. */
  readonly note: string;
  /** What the agent supports; null until it has connected to this version of the server. */
  readonly capabilities: readonly string[] | null;
  readonly kernel: string | null;
  readonly architecture: string | null;
  readonly addresses: readonly string[];
  readonly enrolledMs: number;
  readonly collectorIntervalsMs: Readonly<Record<string, number>>;
  readonly desiredRevision: number;
  readonly appliedRevision: number;
  /** Why the node is not admitted; otherwise empty. */
  readonly admissionReason: string;
  readonly zone: string;
  readonly lastAddress: string;
  /** The relay through which it reports; null if connected directly. */
  readonly through: { readonly nodeId: string; readonly name: string } | null;
  readonly machineId: string;
  readonly bootId: string;
  /** Hosts that claim its identity, during a conflict. */
  readonly claimants: readonly NodeClaimant[];
  /** Note of the join token; empty for the server's local agent. */
  readonly enrolledBy: string;
  readonly keyRotation: 'none' | 'asked';
}

/** A host in an identity conflict. */
export interface NodeClaimant {
  readonly id: string;
  readonly address: string;
  readonly hostname: string;
  readonly machineId: string;
  readonly bootId: string;
  readonly sinceMs: number;
  readonly lastSeenMs: number;
  /** Another host was chosen. */
  readonly isRejected: boolean;
}

/** A node's collector with its latest data. */
export interface CollectorView {
  readonly collector: string;
  readonly pack: string;
  readonly summary: string;
  readonly state: 'pending' | 'ok' | 'error' | 'not-eligible' | 'missing-configuration';
  readonly reason: string;
  readonly fix: string;
  readonly sinceMs: number;
  readonly intervalMs: number;
  readonly lastRunMs: number | null;
  readonly durationMs: number;
  readonly durationMsMean: number;
  readonly runs: number;
  readonly failures: number;
  readonly seriesCount: number;
  readonly facts: FactValue;
}

export const NODE_SORTS = [
  'name',
  'health',
  'state',
  'checks',
  'cpu',
  'memory',
  'disk',
  'load',
  'version',
  'age',
] as const;

export const OVERVIEW_SORTS = ['name', 'health', 'cpu', 'memory', 'disk', 'load'] as const;

let names: Intl.Collator | undefined;

/** Natural order: `web-2` precedes `web-10`. */
export function byNodeName(one: Pick<NodeRow, 'name'>, other: Pick<NodeRow, 'name'>): number {
  // Created on first use, because the agent imports this module and a collator costs memory.
  names ??= new Intl.Collator('en', { numeric: true });
  return names.compare(one.name, other.name);
}

export interface NodePage {
  readonly rows: readonly NodeRow[];
  /** Nodes that match, over all pages. */
  readonly total: number;
  /** Fleet-wide counts, ignoring the filter. */
  readonly counts: NodeCounts;
}

/** The fleet overview. */
export interface Overview {
  /** Sorted by name. By default all nodes, or above 500 the 200 with the most severe status. */
  readonly nodes: readonly NodeRow[];
  /** Number of nodes not listed. */
  readonly leftOut: number;
  /** Fleet-wide counts. */
  readonly counts: NodeCounts;
  readonly collectorsFailing: number;
  /** Approved agents that have reported at least once. */
  readonly agents: number;
  /** Up to 50 failing checks of reporting nodes, most severe first. */
  readonly problems: readonly CheckProblem[];
  /** By default, the problems of every source that need attention, most severe first. */
  readonly attention: readonly Attention[];
  /** Those that are acknowledged or suppressed. */
  readonly handled: readonly Attention[];
}

export interface Attention extends Health {
  readonly kind:
    | 'node-quarantined'
    | 'node-pending'
    | 'node-down'
    | 'node-stale'
    | 'node-unreporting'
    | 'check-critical'
    | 'check-warning'
    | 'check-unknown'
    | 'clock-skew'
    | 'collectors-failing'
    | 'monitor'
    | 'metric-rule'
    | 'alert'
    | 'server';
  readonly title: string;
  /** Its page in the dashboard. */
  readonly path: string;
  /** One affected node; empty if there is none. */
  readonly nodeId: string;
  readonly nodeName: string;
  /** One sentence, without the node's name. */
  readonly text: string;
  readonly sinceMs: number | null;
  /** Check ID; null for other problems. */
  readonly check: string | null;
  /** Number of affected nodes. */
  readonly nodes: number;
  /** Its open alert; for a check, the one on `nodeId`. */
  readonly alert?: AlertOfProblem;
}

/** Who knows about a problem. */
export interface AlertOfProblem {
  readonly id: string;
  /** The channels that accepted a notification about the problem. */
  readonly notified: readonly string[];
  /** Why notifications are suppressed, pending or undelivered; otherwise empty. */
  readonly notice: string;
  /** A notification could not be delivered. */
  readonly isUndelivered: boolean;
}

export interface NodeEdit {
  readonly nodeId: string;
  readonly displayName: string;
  /** Unchanged if omitted, like `note`. */
  readonly owner?: string | undefined;
  readonly note?: string | undefined;
  readonly groups: readonly string[];
  readonly collectorIntervalsMs: Readonly<Record<string, number>>;
}
