import type { ClusterEvent, MemberMetadata, SuspicionReport } from '@/common/fleet/member';

/** A 64-byte Ed25519 signature over the canonical encoding. */
export type Signature = Uint8Array;

/** A key endorsed by the key that it replaced. */
export interface KeySuccession {
  /** Raw Ed25519, 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly endorsement: Signature;
}

/** A member's first key, from which its ID is derived, and its successors. */
export interface KeyLineage {
  readonly firstKey: Uint8Array;
  readonly successions: readonly KeySuccession[];
}

/** A message gossiped to all members. Immutable, so it is encoded and verified once. */
export type Broadcast =
  /** Signed by the subject. */
  | {
      readonly kind: 'alive';
      readonly metadata: MemberMetadata;
      readonly lineage: KeyLineage;
      readonly signature: Signature;
    }
  /** Signed by the subject, or with the zone's master key for an eviction. */
  | {
      readonly kind: 'left';
      readonly id: string;
      readonly incarnation: number;
      readonly by: 'itself' | 'master';
      readonly signature: Signature;
    }
  /** Signed by the suspecting member. */
  | {
      readonly kind: 'accused';
      readonly report: SuspicionReport;
      readonly signature: Signature;
    }
  /** Signed by its sender, which may be gone before all members receive it. */
  | {
      readonly kind: 'event';
      readonly event: ClusterEvent;
      readonly lineage: KeyLineage;
      readonly signature: Signature;
    };

/**
 * A datagram (SWIM §3.1, with Lifeguard's nack, §IV-A). `sequence` is the requester's 32-bit
 * counter; `broadcasts` holds piggybacked broadcasts.
 */
export type Packet =
  | {
      readonly kind: 'ping';
      readonly sequence: number;
      /** The intended member. Any other member at the address ignores it. */
      readonly target: string;
      readonly broadcasts: readonly Broadcast[];
    }
  | {
      readonly kind: 'ping-req';
      readonly sequence: number;
      readonly target: string;
      readonly address: string;
      readonly broadcasts: readonly Broadcast[];
    }
  | { readonly kind: 'ack'; readonly sequence: number; readonly broadcasts: readonly Broadcast[] }
  | { readonly kind: 'nack'; readonly sequence: number; readonly broadcasts: readonly Broadcast[] }
  | { readonly kind: 'broadcasts'; readonly broadcasts: readonly Broadcast[] };

/** A compact list entry, for comparing member lists. */
export interface MemberStatus {
  readonly id: string;
  readonly incarnation: number;
  readonly state: 'alive' | 'suspect' | 'dead' | 'left';
}

/** The reason for declining a probe meant for another member. */
export const ANOTHER_MEMBER = 'another member listens here';

/** Each stream carries one request and one response. */
export type StreamRequest =
  /** A probe for when UDP fails. A relay also responds for reachable members of child zones. */
  | { readonly kind: 'ping'; readonly target: string }
  /**
   * Push-pull, step 1: the list in 32 buckets by ID, with a 64-bit hash of the statuses in each.
   */
  | {
      readonly kind: 'compare';
      /** The requester's zone. */
      readonly zone: string;
      readonly isJoining: boolean;
      readonly buckets: readonly bigint[];
      readonly events: readonly string[];
    }
  /**
   * Push-pull, step 2: the sender's statuses in the differing buckets, and the broadcasts that the
   * peer lacks.
   */
  | {
      readonly kind: 'exchange';
      readonly zone: string;
      readonly buckets: readonly number[];
      readonly statuses: readonly MemberStatus[];
      readonly broadcasts: readonly Broadcast[];
    };

export type StreamResponse =
  | { readonly kind: 'pong' }
  | {
      readonly kind: 'compared';
      readonly buckets: readonly number[];
      readonly statuses: readonly MemberStatus[];
      readonly broadcasts: readonly Broadcast[];
    }
  | { readonly kind: 'exchanged'; readonly broadcasts: readonly Broadcast[] }
  /**
   * A readable reason, such as a wrong zone or version. `proof` is the metadata of the requester's
   * later run, or of a member that has changed zone.
   */
  | { readonly kind: 'declined'; readonly reason: string; readonly proof?: Broadcast };
