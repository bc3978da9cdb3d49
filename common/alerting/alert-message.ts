import type { MonitorLabel } from '@/common/monitoring/monitor-label';
import type { Severity, SubjectKind } from './alert';

/**
 * Why a message is sent. `update`: subjects or severity changed; `reminder`: still firing;
 * `escalation`: unacknowledged; `recovery`: measured OK; `closed`: no longer monitored.
 */
export const MESSAGE_KINDS = [
  'problem',
  'update',
  'reminder',
  'escalation',
  'recovery',
  'closed',
  'test',
] as const;
export type MessageKind = (typeof MESSAGE_KINDS)[number];

/** The notification passed to channels and templates. It can batch several incidents. */
export interface AlertMessage {
  /** Stable across delivery attempts, so that receivers can deduplicate. */
  readonly id: string;
  readonly kind: MessageKind;
  /** Highest firing severity; `ok` if all have recovered, `unknown` if closed without a recovery. */
  readonly severity: Severity | 'ok';
  readonly createdMs: number;
  /** Identifies the sender among multiple installations. */
  readonly source: MessageSource;
  /** Worst first. */
  readonly incidents: readonly MessageIncident[];
  /** Incidents that did not fit. */
  readonly leftOut: number;
  /** Fleet totals, for "1 of 45 nodes down". */
  readonly fleet: { readonly nodes: number; readonly nodesDown: number };
  /** Delivery notes: a delay, a possible duplicate, or a count of withheld notifications. */
  readonly notes: readonly string[];
}

export interface MessageSource {
  readonly name: string;
  /** Absolute URL; null for an agent's fallback notifications. */
  readonly url: string | null;
}

export interface MessageIncident {
  /** The incident number. */
  readonly id: string;
  /** `db-1: /data is 100 % full`, `12 nodes of lan are down` */
  readonly title: string;
  readonly severity: Severity | 'ok';
  readonly openedMs: number;
  /** Null while it is open. */
  readonly closedMs: number | null;
  readonly url: string | null;
  /** Changes since this channel's last notification, worst first. */
  readonly changes: readonly MessageChange[];
  /** Changes that did not fit. */
  readonly leftOut: number;
  /** Number of subjects that are firing. */
  readonly open: number;
  readonly subjects: number;
  /** Who acknowledged the incident; empty if unacknowledged. */
  readonly ackedBy: string;
  /** An acknowledgement that this channel knew about was withdrawn, or its ringing resumes. */
  readonly isReleased?: true;
  /**
   * For a channel that rings: whether the alert needs a person, unless it is acknowledged. Absent
   * if it is no emergency, and in messages of earlier versions.
   */
  readonly isRinging?: boolean;
  /** The nodes and monitors behind a failed parent, which are not notified. `names` may be cut. */
  readonly unreachable?: { readonly names: readonly string[]; readonly count: number };
  /** Descriptions of changes shortly before the incident, newest first. */
  readonly related: readonly string[];
}

export interface MessageChange {
  readonly kind: SubjectKind;
  /** Null if it concerns no enrolled node. */
  readonly nodeId: string | null;
  readonly nodeName: string;
  /** The node's owner. Absent if it has none, and in an agent's fallback notifications. */
  readonly nodeOwner?: string;
  /** The node's note; absent like `nodeOwner`. */
  readonly nodeNote?: string;
  readonly zone: string;
  /** Every group that the node is in. */
  readonly groups: readonly string[];
  /** Check ID; null for an alert about the node itself. */
  readonly check: string | null;
  /** The mount, unit or other item of the check. */
  readonly item?: string;
  /** Set for the alert of a monitor. */
  readonly monitor?: MonitorLabel;
  /** No longer monitored: the problem is closed without a recovery, and `to` is `unknown`. */
  readonly isGone?: true;
  /** For a node: its agent stopped, as opposed to the host. */
  readonly isAgentStopped?: true;
  readonly from: Severity | 'ok';
  readonly to: Severity | 'ok';
  readonly sinceMs: number;
  readonly text: string;
  /** Further notifications are suppressed until the flapping ends. */
  readonly isFlapping: boolean;
  readonly url: string | null;
}
