import type { CheckCounts } from '@/common/base/check-counts';
import type { RuleCounts, RuleRow, RulesHead } from '@/common/compliance/compliance-view';
import type { NodeStatusName } from '@/common/fleet/node';
import type { SnapshotPart } from '@/common/fleet/node-snapshot';

/** Historical status. `unwatched`: no server was running. */
export type PastStanding = NodeStatusName | 'unwatched';

/** A snapshot of a node. */
export interface PastNode {
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  readonly os: string;
  readonly agentVersion: string;
  readonly groups: readonly string[];
  readonly standing: PastStanding;
  readonly checks: CheckCounts;
}

export interface PastFleet {
  readonly atMs: number;
  /** Start of the recorded history; null if there is none. */
  readonly sinceMs: number | null;
  /** Most severe first. Nodes that were later removed are omitted. */
  readonly nodes: readonly PastNode[];
}

export interface PastCompliance {
  readonly atMs: number;
  readonly sinceMs: number | null;
  readonly counts: RuleCounts;
  /** Least compliant first. */
  readonly rows: readonly RuleRow[];
  /** The current rule files. */
  readonly files: readonly RulesHead[];
}

/** Changes on a node between two times. */
export interface ChangedNode {
  readonly nodeId: string;
  readonly name: string;
  /** Changed keys per category. */
  readonly counts: Readonly<Partial<Record<SnapshotPart, number>>>;
  /** Examples, such as `checks linux.disk: ok → critical`. */
  readonly examples: readonly {
    readonly part: SnapshotPart;
    readonly key: string;
    readonly from: string | null;
    readonly to: string | null;
  }[];
}

export interface FleetChanges {
  readonly fromMs: number;
  readonly toMs: number;
  readonly sinceMs: number | null;
  /** Up to 25 nodes, most changes first. */
  readonly nodes: readonly ChangedNode[];
  /** Includes nodes that are not listed. */
  readonly total: number;
}
