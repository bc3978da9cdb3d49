import type { Health } from '@/common/base/health';
import type { MemberChange, MemberState } from './member';
import type { NodeSigns } from './node';
import type { GoneMember, MemberSeen } from './reported-membership';
import type { ZonePlace } from './zone-tree';

/** A node in the cluster topology. */
export interface TopologyNode extends ClusterNode {
  readonly health: Health;
}

export interface ClusterNode extends NodeSigns {
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  readonly isRelay: boolean;
  /** Digest of its member list; empty if none was reported. */
  readonly digest: string;
  /** Number of members that it considers not alive. */
  readonly gone: number;
  /** Size of its member list. */
  readonly members: number;
}

/** The last reported round-trip time between two nodes. */
export interface TopologyEdge {
  readonly from: string;
  readonly to: string;
  readonly ms: number;
}

export interface Topology {
  /** By zone, then by name; at most 2,000. */
  readonly nodes: readonly TopologyNode[];
  /** Edges to each node's nearest peers and between relays. */
  readonly edges: readonly TopologyEdge[];
  /** The hierarchy of zones defined on the server. */
  readonly zones: readonly ZonePlace[];
}

/** One node's last reported view of another. */
export interface Witness extends Pick<GoneMember, 'state' | 'sinceMs' | 'accusations'> {
  readonly nodeId: string;
  readonly name: string;
  /** Report time, by the server's clock. */
  readonly toldMs: number;
  /** Whether it is reporting. Views of stale nodes are ignored. */
  readonly reports: boolean;
}

export interface Reached {
  readonly nodeId: string;
  readonly name: string;
  readonly ms: number;
  readonly toldMs: number;
}

/** Evidence for a node's membership state. */
export interface MembershipEvidence {
  readonly nodeId: string;
  /** Its own last membership report; null if there is none. */
  readonly own: {
    readonly zone: string;
    readonly isRelay: boolean;
    readonly incarnation: number;
    readonly addresses: readonly string[];
    readonly counts: Readonly<Record<MemberState, number>>;
    readonly toldMs: number;
  } | null;
  /** Up to 50 peers that consider it not alive, reporting ones first. */
  readonly heldBy: readonly Witness[];
  readonly heldByCount: number;
  /** Up to 20 peers that reached it in the minute before their report, nearest first. */
  readonly reachedBy: readonly Reached[];
  readonly reachedByCount: number;
  /** Names of the enrolled nodes that probed it. */
  readonly names: Readonly<Record<string, string>>;
}

/** A membership event reported by one or more nodes. */
export interface MemberEventView extends Omit<MemberChange, 'id'> {
  readonly eventId: string;
  readonly nodeId: string;
  /** Names of the first reporters. */
  readonly witnesses: readonly string[];
  /** By ID, the names of the enrolled nodes that probed it. */
  readonly names: Readonly<Record<string, string>>;
}

/** An agent's live member list. */
export interface MemberList {
  readonly digest: string;
  readonly members: readonly MemberSeen[];
  readonly leftOut: number;
  readonly askedMs: number;
}

/** Nodes of a zone that share the same member list. */
export interface ZoneView {
  readonly digest: string;
  readonly nodes: readonly { readonly id: string; readonly name: string }[];
  readonly nodeCount: number;
  /** The node that was queried. */
  readonly asked: { readonly id: string; readonly name: string };
  /** Why the query failed; otherwise empty. */
  readonly problem: string;
}

/** A member whose state differs between views. */
export interface Disagreement {
  readonly id: string;
  readonly name: string;
  /** State per view; null if unknown or the query failed. */
  readonly states: readonly (MemberState | null)[];
}

export interface ZonePartition {
  readonly zone: string;
  readonly views: readonly ZoneView[];
  /** Up to 50 stale nodes, whose views are ignored. */
  readonly silent: readonly { readonly id: string; readonly name: string }[];
  readonly silentCount: number;
  /** Number of views not queried because of the limit. */
  readonly viewsLeftOut: number;
  /** At most 200 of `disagreementCount`. */
  readonly disagreements: readonly Disagreement[];
  readonly disagreementCount: number;
  readonly askedMs: number;
}
