import type { NodeSigns } from '@/common/fleet/node';
import type { TimelineEntry } from '@/common/fleet/timeline';
import type { DetectorDescriptor, DetectorState, GroupSource } from './detection';

/** How many nodes are in a group for each reason; a node may have several. */
export type SourceCounts = Readonly<Record<GroupSource, number>>;

export interface GroupName {
  readonly name: string;
  readonly nodeCount: number;
}

/** Summary of a group. */
export interface GroupRow extends GroupName {
  readonly bySource: SourceCounts;
  /** Sorted IDs of the detectors that assign it. */
  readonly detectors: readonly string[];
}

export interface GroupList {
  /** Sorted by name and truncated if long. */
  readonly groups: readonly GroupRow[];
  /** Number of groups, including those not listed. */
  readonly total: number;
  /** Total number of nodes. */
  readonly nodeCount: number;
}

export const GROUPS_MAX = 1_000;

export interface GroupReason {
  readonly source: GroupSource;
  /** Detector ID; empty unless the group was detected. */
  readonly detector: string;
  /** Null until the node confirms a newly assigned group. */
  readonly sinceMs: number | null;
}

export interface GroupMember extends NodeSigns {
  readonly nodeId: string;
  readonly name: string;
  readonly reasons: readonly GroupReason[];
}

/** A detector that assigns the group. */
export interface GroupDetector
  extends Pick<
    DetectorDescriptor,
    'id' | 'pack' | 'level' | 'path' | 'summary' | 'source' | 'condition' | 'groups' | 'intervalMs'
  > {
  /** Nodes with this version of the detector, by state. */
  readonly states: Readonly<Record<DetectorState, number>>;
  /** Number of nodes to which it assigns the group. */
  readonly gives: number;
}

export interface GroupPage {
  readonly name: string;
  /** Total number of members. */
  readonly nodeCount: number;
  readonly bySource: SourceCounts;
  /** One page of members, by name. */
  readonly members: readonly GroupMember[];
  readonly detectors: readonly GroupDetector[];
  /** Membership changes, newest first. */
  readonly changes: readonly TimelineEntry[];
}

export const GROUP_MEMBERS_PAGE = 50;

/** Nodes that match a group set expression. */
export interface GroupSetCount {
  readonly matches: number;
  readonly nodeCount: number;
  /** The first few by name. */
  readonly names: readonly string[];
}
