import type { Cancel } from '@/common/base/clock';
import type { ClusterEvent, MemberChange, MemberView } from '@/common/fleet/member';

/** What the rest of the agent sees of gossip: who is there, what happened, and a few verbs. */
export interface Membership {
  /** This agent itself. */
  readonly self: MemberView;
  /** All that are known, this one too, by id. */
  members(): readonly MemberView[];
  /**
   * @param name an ID, name or host name. IDs win, then live members, because a reinstalled host
   *   reuses its name. An ambiguous name finds nothing.
   */
  find(name: string): MemberView | undefined;
  /** 64 bits over the ids and states of this zone as this agent sees them, hexadecimal. */
  digest(): string;
  /** Requests the member list from an address. `done` receives the count or the failure. */
  join(address: string, done: (joined: Joined) => void): void;
  /** Broadcasts a leave, calls `done`, and stays silent afterwards. */
  leave(done: () => void): void;
  /** Probes one member now. */
  ping(id: string, done: (answer: Pinged) => void): void;
  /** Floods an event. @throws {AppError} INVALID for what is no event, BUSY for too many */
  tell(type: string, payload: string): ClusterEvent;
  /** Those of the last minutes, oldest first. */
  events(): readonly ClusterEvent[];
  /** Oldest first, of this run and of those before, bounded. */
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
  /** No probe came to an end: what the list says of it counts. */
  | { readonly is: 'unasked'; readonly reason: string };
