import type { Handling } from '@/common/base/health';
import type { TimelineEntry } from '@/common/fleet/timeline';
import type { EvidenceSummary } from '@/common/monitoring/check-evidence';
import type { MonitorLabel } from '@/common/monitoring/monitor-label';
import type { Severity, SubjectKind } from './alert';
import type { MessageKind } from './alert-message';
import type { IncidentStatus } from './alert-query';
import type { Acknowledgement } from './silence';
import type { StoppedUnit } from './stopped-units';

/** An incident: related alerts that are notified together. */
export interface IncidentRow {
  /** The incident number. */
  readonly id: string;
  /** `db-1: /data is 100 % full`, `12 nodes of lan are down` */
  readonly title: string;
  /** Highest current severity; `ok` once resolved. */
  readonly severity: Severity | 'ok';
  /** Highest severity reached. */
  readonly worst: Severity;
  readonly openedMs: number;
  /** Null while it is open. */
  readonly closedMs: number | null;
  /** Closed, but not every subject recovered: some are no longer monitored. */
  readonly isGone?: boolean;
  /** Number of subjects that are firing. */
  readonly open: number;
  readonly subjects: number;
  /** One affected node; null if it concerns no enrolled node. */
  readonly node: { readonly id: string; readonly name: string } | null;
  /** The check shared by all subjects; null if none. */
  readonly check: string | null;
  readonly standing: IncidentStatus;
  /** Why it does not need attention; null if it does, or is closed. */
  readonly handling: Handling | null;
  /** Why notifications are suppressed; empty if they are not. */
  readonly held: string;
  readonly ack: Acknowledgement | null;
  /** When a channel last accepted a notification; null if none has. */
  readonly toldMs: number | null;
  /** The delivery state by channel. Absent if an agent responds during a server outage. */
  readonly notifications?: readonly ChannelNotification[];
}

/** The state of the latest notification about an incident to one channel. */
export interface ChannelNotification {
  readonly channelId: string;
  readonly channelName: string;
  /**
   * `withheld`: by the hourly limit or a disabled channel. `failing`: being retried. `dropped`:
   * rejected, expired, or its channel was removed.
   */
  readonly state: 'queued' | 'withheld' | 'failing' | 'dropped' | 'delivered';
  /** Why it is withheld, failing or dropped; otherwise empty. */
  readonly reason: string;
  /** When the hourly limit releases it; otherwise null. */
  readonly untilMs: number | null;
  /** When the channel last accepted a notification about the incident; null if it has not. */
  readonly deliveredMs: number | null;
}

export interface IncidentPage {
  readonly rows: readonly IncidentRow[];
  /** Number of matches on all pages. */
  readonly total: number;
  /** Cursor of the next page; null on the last page. */
  readonly next: string | null;
}

export interface OpenIncidentPage extends IncidentPage {
  /** Counts of all matches, ignoring the status filter. */
  readonly counts: Readonly<Record<IncidentStatus, number>>;
}

/** Incident details. */
export interface IncidentDetail extends IncidentRow {
  /** Why different checks were grouped; empty for a single check or for node alerts. */
  readonly shared: readonly string[];
  /** Up to 500 subjects, firing and most severe first. */
  readonly members: readonly IncidentMember[];
  /** The last 500 events, oldest first. */
  readonly events: readonly IncidentEvent[];
  /** Newest first; at most 200. */
  readonly deliveries: readonly DeliveryRow[];
  /** When the current problems began. Later than `openedMs` if the incident was reopened. */
  readonly startMs: number;
  /** For a monitor: the node that has the host name or address of its target. */
  readonly targetNode?: { readonly id: string; readonly name: string };
  /** Related changes within 30 minutes of `startMs`, oldest first. */
  readonly related: readonly RelatedChange[];
  /** Rules that began to fail on its nodes shortly before `startMs`, newest first. */
  readonly driftedRules?: readonly DriftedRule[];
  /** Up to five systemd units of its failing services that are not running now. */
  readonly stoppedUnits?: readonly StoppedUnit[];
}

export interface DriftedRule {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly rules: string;
  readonly rule: string;
  readonly title?: string;
  readonly atMs: number;
  /** What the rule found. */
  readonly text: string;
  /** False once it has been fixed. */
  readonly isFailing: boolean;
}

export interface RelatedChange extends TimelineEntry {
  /** For a deployment, the input of `packs.differences` that shows what it changed. */
  readonly revision?: { readonly scope: string; readonly from: number; readonly to: number };
}

/** Starts the event that records why an incident ended without a notification. */
export const NOT_NOTIFIED = 'not notified: ';

/** A subject of an incident. */
export interface IncidentMember {
  readonly key: string;
  readonly kind: SubjectKind;
  readonly nodeId: string | null;
  readonly nodeName: string;
  readonly check: string | null;
  /** The mount, unit or other item of the check. */
  readonly item?: string;
  /** Set for the alert of a monitor. */
  readonly monitor?: MonitorLabel;
  /** The item was expected, but is no longer there. */
  readonly isMissing?: boolean;
  /** It has never had a result, so it needs to be set up. */
  readonly neverWorked?: boolean;
  /** It failed because it is behind a failed parent in this incident. */
  readonly isUnreachable?: boolean;
  /** No longer monitored: the problem ended without a recovery. */
  readonly isGone?: boolean;
  /** Its node was removed, and with it the node's history. */
  readonly isNodeRemoved?: boolean;
  /** Captured by the agent at the latest failure within this incident. */
  readonly evidence?: EvidenceSummary;
  /** Current severity. */
  readonly severity: Severity | 'ok';
  readonly sinceMs: number;
  readonly text: string;
  /** Link to the external monitor; empty for OpsBro's own alerts. */
  readonly link: string;
  readonly isFlapping: boolean;
  /** Channels that accepted the latest change of the problem, until it is resolved. */
  readonly toldTo: readonly string[];
  /** Why notifications are suppressed, pending or undelivered; empty if all were delivered. */
  readonly why: string;
}

/** An event in an incident's history. */
export interface IncidentEvent {
  readonly id: string;
  readonly atMs: number;
  readonly kind: 'opened' | 'changed' | 'told' | 'acknowledged' | 'released' | 'note' | 'closed';
  /** A user name, or `server`. */
  readonly actor: string;
  readonly text: string;
}

/**
 * `waiting`: queued. `refused`: permanently rejected. `expired`: undelivered for a week.
 * `merged`: included in a later notification.
 */
export type DeliveryState = 'waiting' | 'delivered' | 'refused' | 'expired' | 'merged';

/** One notification to one channel. */
export interface DeliveryRow {
  readonly id: string;
  readonly channelId: string;
  /** The channel's name at that time. */
  readonly channelName: string;
  readonly kind: MessageKind;
  readonly title: string;
  readonly createdMs: number;
  readonly state: DeliveryState;
  readonly attempts: number;
  /** Time of the next attempt, or of completion. */
  readonly atMs: number;
  /** The receiver's response, or the connection error. */
  readonly response: string;
}

/** The noisiest alerts, with suggestions. */
export interface NoiseReport {
  readonly sinceMs: number;
  readonly incidents: number;
  readonly messages: number;
  /** Up to 20 checks with the most incidents; `node` stands for unreachable nodes. */
  readonly talkers: readonly NoisyCheck[];
  /** Up to 20 flapping checks, most state changes first. */
  readonly flappers: readonly Flapper[];
}

export interface NoisyCheck {
  /** `linux.memory`; null for nodes that were down. */
  readonly check: string | null;
  readonly incidents: number;
  readonly nodes: number;
  /** Median problem duration. */
  readonly medianMs: number;
  /** Number that resolved within five minutes. */
  readonly short: number;
  /** A suggestion for reducing noise; may be empty. */
  readonly advice: string;
}

export interface Flapper {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly check: string;
  readonly changes: number;
  readonly isFlapping: boolean;
  /** A suggestion for reducing noise; may be empty. */
  readonly advice: string;
}

/** Actual and simulated problems of a check. */
export interface Backtest {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Number of nodes evaluated. */
  readonly nodes: number;
  readonly was: PastAlerts;
  /** Null if no change was requested or it cannot be simulated; see `notes`. */
  readonly would: PastAlerts | null;
  /** Limitations of the result. */
  readonly notes: readonly string[];
}

/** Warning and critical periods of a check. Unknown periods are omitted. */
export interface PastAlerts {
  readonly problems: number;
  /** Median duration. */
  readonly medianMs: number;
  /** Highest severity in each equal time slot; null if OK. */
  readonly ticks: readonly (Severity | null)[];
  /** The last 200 problems, newest first. */
  readonly rows: readonly BacktestRow[];
  /** The five nodes with the most problems. */
  readonly nodes: readonly {
    readonly id: string;
    readonly name: string;
    readonly problems: number;
    /** Total problem duration on the node. */
    readonly lastedMs: number;
  }[];
  /** Notifications per channel under the current routes; null if too many to count. */
  readonly messages: readonly { readonly channel: string; readonly messages: number }[] | null;
}

export interface BacktestRow {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly severity: Severity;
  readonly startMs: number;
  /** Null if ongoing. */
  readonly endMs: number | null;
}
