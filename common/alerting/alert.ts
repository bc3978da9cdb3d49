import { rankOf } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import type { NodeState } from '@/common/fleet/node';
import type { CheckTraits, ResultCodes } from '@/common/monitoring/check-traits';
import type { MonitorLabel } from '@/common/monitoring/monitor-label';
import { labelOfCheck } from './problem-sources';

/** Severities in ascending order. */
export const SEVERITIES = ['unknown', 'warning', 'critical'] as const;
export type Severity = (typeof SEVERITIES)[number];

/** Kinds of alert subject. `external` covers everything else: see `sourceOf`. */
export const SUBJECT_KINDS = ['node', 'check', 'external'] as const;
export type SubjectKind = (typeof SUBJECT_KINDS)[number];

/** An alert's subject, with the attributes that routes and silences match. */
export interface AlertSubject {
  /** `node:<id>`, `check:<node id>:linux.memory`, `external:<fingerprint>` */
  readonly key: string;
  readonly kind: SubjectKind;
  /** Null if it concerns no enrolled node. */
  readonly nodeId: string | null;
  readonly nodeName: string;
  readonly zone: string;
  /** Every group that the node is in. */
  readonly groups: readonly string[];
  /** The node's roles, such as `web.shop`. */
  readonly roles?: readonly string[];
  /** Check ID; null for an alert about the node itself. */
  readonly check: string | null;
  /** The mount, unit or other item of a check with `for_each`. It also ends the key. */
  readonly item?: string;
  /** Set for the alert of a monitor. */
  readonly monitor?: MonitorLabel;
}

/** The current state of an alert subject, independent of notifications. */
export interface Condition extends AlertSubject, ResultCodes {
  readonly severity: Severity | 'ok';
  /** When the state began, by the observer's clock. */
  readonly sinceMs: number;
  /** The check output or the node's problem, in one line. */
  readonly text: string;
  /** The source's headline for the problem, without the node. It remains after a recovery. */
  readonly title?: string;
  /** What a check measures, such as `CPU usage`. */
  readonly summary?: string;
  /** What the check declares. Read it and the result's codes through `condition-meaning.ts`. */
  readonly traits?: CheckTraits;
  readonly isFlapping: boolean;
  /** Unknown without ever having had a measured result: a set-up task rather than a failure. */
  readonly neverWorked?: boolean;
  /** The item was expected, but is no longer there. */
  readonly isMissing?: boolean;
  /** For a problem with several parts: identifies them, so that other parts notify again. */
  readonly variant?: string;
  /** For an alert that opened before its check had items: the items that continue it. */
  readonly continuedItems?: readonly string[];
  /** For a node: only its agent is known to have stopped, not the host. */
  readonly isAgentStopped?: boolean;
  /** For a heartbeat: the job itself reported the failure, so it is reachable. */
  readonly hasResponded?: boolean;
  /** For the problem of a service: the nodes that use it, on which it may cause symptoms. */
  readonly clientIds?: readonly string[];
  /** Set by the engine for a child that is in its parent's incident. */
  readonly isUnreachable?: boolean;
  /** HTTP(S) link to the external monitor. */
  readonly link?: string;
  /**
   * Grouping keys, most specific first: `change:agent-started@41`, `role:web.shop`. Read when the
   * alert starts firing.
   */
  readonly causes?: readonly string[];
  /** Increases with each update, across restarts, so that out-of-order updates are dropped. */
  readonly order?: number;
}

/** A missing variant is unknown, as after a restart, and so no change. */
export function isOtherVariant(
  one: Pick<Condition, 'variant'>,
  other: Pick<Condition, 'variant'>,
): boolean {
  return one.variant !== undefined && other.variant !== undefined && one.variant !== other.variant;
}

/** `/data (linux.disks)` for an item, the ID for a check, otherwise a plain name. Empty for a node. */
export function subjectName({
  kind,
  check,
  item,
  monitor,
}: Pick<AlertSubject, 'kind' | 'check' | 'item' | 'monitor'>): string {
  if (kind === 'external') return monitor?.title ?? labelOfCheck(check ?? '');
  return item === undefined ? (check ?? '') : `${item} (${check})`;
}

/** @returns `ok` for non-alerting states, such as OK or not yet run */
export function severityOfCheck(state: CheckState): Severity | 'ok' {
  if (state === 'critical' || state === 'warning') return state;
  return state === 'unknown' || state === 'stale' ? 'unknown' : 'ok';
}

/** Nodes that left gracefully or never reported do not alert. */
export function severityOfNode(state: NodeState): Severity | 'ok' {
  if (state === 'down' || state === 'stale') return 'critical';
  return state === 'unreporting' ? 'warning' : 'ok';
}

export function isWorse(severity: Severity | 'ok', than: Severity | 'ok'): boolean {
  return rankOf(severity) < rankOf(than);
}

/** For sorting, worst first. */
export function byWorst(one: Severity | 'ok', other: Severity | 'ok'): number {
  return rankOf(one) - rankOf(other);
}
