import type { ClusterEvent, MemberChange, MemberState, MemberView } from '@/common/fleet/member';

/**
 * The agent's cluster API. Without gossip, all methods except `cluster` throw CONFLICT with the
 * reason.
 */
export interface ClusterApi {
  /** Resolves when gossip is neither starting nor restarting. */
  gossipIdle(): Promise<void>;
  /** GET /v1/cluster */
  cluster(): ClusterStatus;
  /** GET /v1/members; GET /agent/members in the original's format. Includes this agent. */
  members(): readonly MemberView[];
  /**
   * GET /v1/members/:name; GET /agent/query/guess/:name in the original's format.
   * @param name an ID, name or host name
   * @throws {AppError} NOT_FOUND
   */
  member(name: string): MemberView;
  /** GET /v1/history/members; GET /agent/members/history. Oldest first. */
  memberHistory(): readonly MemberChange[];
  /**
   * POST /v1/members/join with `{"address": "192.0.2.7:6768"}`; GET /agent/join/:address.
   * @throws {AppError} INVALID for an invalid address
   */
  joinMembers(address: string): Promise<JoinResponse>;
  /** POST /v1/members/leave; GET /agent/leave/:uuid with the agent's own id. */
  leaveCluster(): Promise<void>;
  /**
   * POST /v1/members/:name/leave with `{"incarnation": 3, "signature": "…"}`. The base64 signature
   * is made with the master key of this agent's zone.
   * @throws {AppError} NOT_FOUND; FORBIDDEN if it is not signed with that key
   */
  expelMember(name: string, signedLeave: SignedLeave): Promise<void>;
  /** POST /v1/members/:name/ping; GET /agent/ping/:uuid @throws {AppError} NOT_FOUND */
  pingMember(name: string): Promise<PingResponse>;
  /** POST /v1/detect with `{"timeoutMs": 5000}`; GET /agent/detect */
  detectMembers(timeoutMs: number): Promise<readonly DetectedMember[]>;
  /** GET /v1/zones; GET /agent/zones in the original's format. */
  zones(): readonly ZoneView[];
  /**
   * PUT /v1/zone with `{"zone": "paris"}`; PUT /agent/zone. Lasts until the next start.
   * @returns the gossip state in the new zone, such as `refused` without its key
   */
  changeZone(zone: string): Promise<Pick<ClusterStatus, 'state' | 'reason'>>;
  /**
   * POST /v1/zones/:zone/reload-key; GET /agent/zones-keys/reload/:zone. Call after writing the key
   * file.
   */
  reloadZoneKey(zone: string): void;
  /** GET /v1/events. Events of the last few minutes, oldest first. */
  clusterEvents(): readonly ClusterEvent[];
  /**
   * POST /v1/events with `{"type": "deploy", "payload": "…"}`; POST /agent/event
   * @throws {AppError} INVALID for an invalid event, BUSY if rate-limited
   */
  broadcastEvent(type: string, payload: string): ClusterEvent;
}

/** An eviction signed with the zone's master key. */
export interface SignedLeave {
  readonly incarnation: number;
  /** 64 bytes, base64. */
  readonly signature: string;
}

/** An agent's gossip status. */
export interface ClusterStatus {
  /** `left`: it announced a leave, and returns on a join or restart. */
  readonly state: 'on' | 'off' | 'refused' | 'left';
  /** Why gossip is not on; otherwise empty. */
  readonly reason: string;
  readonly id: string;
  readonly zone: string;
  /** The listen address; empty if not listening. */
  readonly address: string;
  /** The advertised addresses, best first. */
  readonly advertised: readonly string[];
  /** Traffic is encrypted with a zone key. */
  readonly isSealed: boolean;
  readonly isRelay: boolean;
  /** A 64-bit hash of the zone's member IDs and states. Equal digests mean equal views. */
  readonly digest: string;
  readonly members: Readonly<Record<MemberState, number>>;
}

export interface JoinResponse {
  readonly joined: boolean;
  /** The number of members that it listed. */
  readonly members: number;
  /** The failure reason; otherwise empty. */
  readonly reason: string;
}

export interface PingResponse {
  readonly id: string;
  readonly name: string;
  /** The member's state after the ping. */
  readonly state: MemberState;
  /** `null` if it cannot be probed, such as a member of another zone. */
  readonly answered: boolean | null;
  readonly roundTripMs: number | null;
  /** Why it did not respond, or the source of the state; otherwise empty. */
  readonly reason: string;
}

/** An agent that was found on the network. */
export interface DetectedMember {
  readonly name: string;
  readonly zone: string;
  readonly address: string;
  readonly isRelay: boolean;
}

export interface ZoneView {
  readonly name: string;
  readonly subZones: readonly string[];
  readonly relation: 'own' | 'upper' | 'lower' | 'other';
  readonly hasKey: boolean;
  /** Whether its relays respond to this agent. Set only on a relay, for neighbouring zones. */
  readonly isReachable?: boolean | undefined;
  /** The number of known live members. */
  readonly members: number;
}

/** The reason code of an operation that was not attempted, because gossip is about to run. */
export const GOSSIP_STARTING = 'gossip-starting';
