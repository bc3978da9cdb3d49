import type { ClusterEvent, MemberMetadata, SuspicionReport } from '@/common/fleet/member';

/** A 64-byte Ed25519 signature over the canonical encoding. */
export type Signature = Uint8Array;

/** A key that took the place of the one before it, endorsed by that. */
export interface KeySuccession {
  /** Raw Ed25519, 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly endorsement: Signature;
}

/** The first key of a member, from which its id follows, and those that came after. */
export interface KeyLineage {
  readonly firstKey: Uint8Array;
  readonly successions: readonly KeySuccession[];
}

/** What travels from member to member until all have it. Immutable: encoded and checked once. */
export type Broadcast =
  /** By the subject itself. */
  | {
      readonly kind: 'alive';
      readonly card: MemberMetadata;
      readonly lineage: KeyLineage;
      readonly signature: Signature;
    }
  /** By the subject itself, or by a holder of the zone's master key for another. */
  | {
      readonly kind: 'left';
      readonly id: string;
      readonly incarnation: number;
      readonly by: 'itself' | 'master';
      readonly signature: Signature;
    }
  /** By the accuser. */
  | {
      readonly kind: 'accused';
      readonly accusation: SuspicionReport;
      readonly signature: Signature;
    }
  /** By its sender, who may be gone before all have it. */
  | {
      readonly kind: 'event';
      readonly event: ClusterEvent;
      readonly lineage: KeyLineage;
      readonly signature: Signature;
    };

/**
 * A datagram (SWIM §3.1, with Lifeguard's nack, §IV-A). `sequence` is the requester's 32-bit
 * counter; `news` holds piggybacked broadcasts.
 */
export type Packet =
  | {
      readonly kind: 'ping';
      readonly sequence: number;
      /** The intended member. Any other member at the address ignores it. */
      readonly target: string;
      readonly news: readonly Broadcast[];
    }
  | {
      readonly kind: 'ping-req';
      readonly sequence: number;
      readonly target: string;
      readonly address: string;
      readonly news: readonly Broadcast[];
    }
  | { readonly kind: 'ack'; readonly sequence: number; readonly news: readonly Broadcast[] }
  | { readonly kind: 'nack'; readonly sequence: number; readonly news: readonly Broadcast[] }
  | { readonly kind: 'news'; readonly news: readonly Broadcast[] };

/** A compact list entry, for comparing member lists. */
export interface MemberStatus {
  readonly id: string;
  readonly incarnation: number;
  readonly state: 'alive' | 'suspect' | 'dead' | 'left';
}

/** The reason for declining a probe meant for another member. */
export const ANOTHER_MEMBER = 'another member listens here';

/** Opens a stream; one question, one answer, and it is closed. */
export type StreamRequest =
  /** A probe for when UDP fails. A relay also responds for reachable members of child zones. */
  | { readonly kind: 'ping'; readonly target: string }
  /** Push-pull, first step: 32 buckets of the list by id, a 64-bit hash of the standings in each. */
  | {
      readonly kind: 'compare';
      /** The requester's zone. */
      readonly zone: string;
      readonly isJoining: boolean;
      readonly buckets: readonly bigint[];
      readonly events: readonly string[];
    }
  /** Push-pull, second step: what I have in the buckets that differ, and what you lack by them. */
  | {
      readonly kind: 'exchange';
      readonly zone: string;
      readonly buckets: readonly number[];
      readonly standings: readonly MemberStatus[];
      readonly news: readonly Broadcast[];
    };

export type StreamResponse =
  | { readonly kind: 'pong' }
  | {
      readonly kind: 'compared';
      readonly buckets: readonly number[];
      readonly standings: readonly MemberStatus[];
      readonly news: readonly Broadcast[];
    }
  | { readonly kind: 'exchanged'; readonly news: readonly Broadcast[] }
  /**
   * A readable reason, such as a wrong zone or version. `proof` is the metadata of the requester's
   * later run, or of a member that has changed zone.
   */
  | { readonly kind: 'declined'; readonly reason: string; readonly proof?: Broadcast };
