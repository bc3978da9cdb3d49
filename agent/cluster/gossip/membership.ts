import type { Cancel } from '@/common/base/clock';
import type { ClusterEvent, MemberChange, MemberView } from '@/common/fleet/member';

/** The gossip interface for the rest of the agent: members, history and a few operations. */
export interface Membership {
  /** This agent itself. */
  readonly self: MemberView;
  /** All known members, including this one, by ID. */
  members(): readonly MemberView[];
  /**
   * @param name an ID, name or host name. IDs win, then live members, because a reinstalled host
   *   reuses its name. An ambiguous name finds nothing.
   */
  find(name: string): MemberView | undefined;
  /** A 64-bit hexadecimal hash of this agent's view of the zone's IDs and states. */
  digest(): string;
  /** Requests the member list from an address. `done` receives the count or the failure. */
  join(address: string, done: (joined: Joined) => void): void;
  /** Broadcasts a leave, calls `done`, and stays silent afterwards. */
  leave(done: () => void): void;
  /** Probes one member now. */
  ping(id: string, done: (answer: Pinged) => void): void;
  /**
   * Broadcasts an event.
   * @throws {AppError} INVALID for an invalid event, BUSY if rate-limited
   */
  sendEvent(type: string, payload: string): ClusterEvent;
  /** Events of the last few minutes, oldest first. */
  events(): readonly ClusterEvent[];
  /** Bounded history of this and earlier runs, oldest first. */
  history(): readonly MemberChange[];
  onChange(listener: (change: MemberChange) => void): Cancel;
  onEvent(listener: (event: ClusterEvent) => void): Cancel;
}

export type Joined =
  | { readonly is: 'joined'; readonly members: number }
  | { readonly is: 'failed'; readonly reason: string };

export type Pinged =
  | { readonly is: 'alive'; readonly roundTripMs: number }
  | { readonly is: 'silent'; readonly reason: string }
  /** No probe completed, so the state comes from the member list. */
  | { readonly is: 'unasked'; readonly reason: string };
