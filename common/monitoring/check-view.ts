import type { CheckCounts } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import type { Handling } from '@/common/base/health';
import type { ReportedParameter } from '@/common/base/pack-descriptor';
import type { NodeSigns } from '@/common/fleet/node';
import type { CheckExplanationPart } from './check-report';
import type { CheckSpan } from './check-span';
import type { CheckDescriptor, CheckStatus, SoftStatus } from './check-status';
import type { CheckTraits } from './check-traits';

/** The last reported status of a check on a node. */
export interface CheckRow extends NodeSigns, CheckStatus {
  readonly nodeId: string;
  readonly nodeName: string;
  /** `linux.memory` */
  readonly check: string;
  readonly pack: string;
  /** Soft state: failures that are not yet confirmed. */
  readonly soft: SoftResult | null;
  /** Set if the alerts of all its failing items are handled. */
  readonly handling: Handling | null;
  /** Why notifications are inhibited; otherwise empty. */
  readonly held: string;
  /** What its results mean; only for a problem. */
  readonly traits?: CheckTraits;
}

/** A soft state and the conditions for confirming it. */
export interface SoftResult extends SoftStatus {
  readonly sinceMs: number | null;
  /** Required consecutive failures and duration; null if not reported. */
  readonly attempts: number | null;
  readonly forMs: number | null;
}

export interface CheckTotals {
  /** Counts for reporting nodes, ignoring the state filter. */
  readonly counts: CheckCounts;
  /** Last known counts for stale nodes. */
  readonly silent: CheckCounts;
}

export interface CheckPage extends CheckTotals {
  readonly rows: readonly CheckRow[];
  /** Checks that match, over all pages. */
  readonly total: number;
  /** Cursor of the next page; null on the last page. */
  readonly next: string | null;
}

/** Aggregated check counts. */
export interface CheckGroupRow extends CheckTotals {
  /** A node's id, a group, a pack or a check. */
  readonly key: string;
  readonly label: string;
}

/** One version of a check's definition. */
export interface CheckDefinitionView {
  readonly card: CheckDescriptor;
  /** Number of nodes with this version. */
  readonly nodes: number;
}

/** One effective value of a check's parameter. */
export interface ParameterView {
  readonly parameter: ReportedParameter;
  readonly nodes: number;
}

export interface CheckDetail extends CheckTotals {
  readonly check: string;
  /** Most common first; empty if none was reported. */
  readonly definitions: readonly CheckDefinitionView[];
  readonly parameters: readonly ParameterView[];
  /** Number of nodes sampled for definitions and parameters. */
  readonly nodesLookedAt: number;
}

/** A node's check with its definition. */
export interface NodeCheckRow extends CheckRow {
  readonly summary: string;
  readonly way: CheckDescriptor['way'] | null;
  readonly intervalMs: number | null;
  /** Newest last. */
  readonly spans: readonly CheckSpan[];
}

/** A stored check event. */
export interface CheckHistoryRow {
  readonly id: string;
  readonly nodeId: string;
  readonly nodeName: string;
  readonly check: string;
  readonly atMs: number;
  readonly kind: 'state' | 'flapping-started' | 'flapping-ended';
  readonly from: CheckState | null;
  readonly to: CheckState | null;
  readonly output: string;
}

/** Explanation of a check's state. */
export interface CheckWhy {
  /** The check belongs to an SNMP device, and so has no explanation. */
  readonly isDevice?: boolean;
  /** What its results mean; only for a reported problem. */
  readonly traits?: CheckTraits;
  /** The worst item of a reported problem. */
  readonly worstItem?: string;
  readonly state: CheckState;
  readonly output: string;
  readonly parts: readonly CheckExplanationPart[];
  readonly atMs: number;
  /** True if evaluated now; false if stored when the problem began. */
  readonly isLive: boolean;
  /** Why no live evaluation is available. */
  readonly note: string;
}

/** A node's key metric that is beyond a threshold. */
export interface VitalState {
  readonly nodeId: string;
  readonly vital: 'cpu' | 'memory' | 'disk';
  readonly state: 'warning' | 'critical';
}
