import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { MemberChange, MemberMetadata, MemberState } from '@/common/fleet/member';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import type { GossipConfig } from './config';
import type { Broadcast, KeyLineage, Signature } from './message';
import type { Roster } from './roster';
import type { Transport } from './transport';

/** The protocol's dependencies. It has no direct access to clocks, randomness or I/O. */
export interface GossipDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: Transport;
  readonly log: Log;
  readonly config: GossipConfig;
  readonly keys: MemberKeys;
  readonly epoch: BootEpoch;
  /** Null for a member without persistent state. */
  readonly store: GossipStore | null;
  /** The initial member list, for simulating a converged zone. Empty by default. */
  readonly roster?: Roster;
  readonly facts: MetadataFacts;
  /** This run started where the previous one ran, so it is not a clone on its first boot. */
  readonly isAtFormerAddress?: boolean;
  /** The known zone hierarchy; absent for a single zone. */
  readonly places?: readonly ZonePlace[];
}

export type Unsigned<T> = T extends { readonly signature: Signature }
  ? Omit<T, 'signature'>
  : never;

/** Signs with this member's key and verifies other members' signatures. */
export interface MemberKeys {
  /** This member's ID: the hash of `lineage.firstKey`. */
  readonly id: string;
  readonly lineage: KeyLineage;
  /** Signs the broadcast with the newest key of the lineage. */
  sign(broadcast: Unsigned<Broadcast>): Signature;
  /**
   * @param lineage of the required signer: the member, the suspecting member or the event's sender.
   *   A `left` may also be signed with the master key.
   */
  verify(broadcast: Broadcast, lineage: KeyLineage): boolean;
}

/** Orders the runs of one ID. Shared with the transport, which uses it for encryption. */
export interface BootEpoch {
  readonly valueMs: number;
  /** Call when another run with this key has the same epoch, or had a later one and has ended. */
  renew(aboveMs: number): void;
}

/** The metadata fields that the protocol does not supply. */
export type MetadataFacts = Omit<
  MemberMetadata,
  'id' | 'incarnation' | 'bootEpochMs' | 'groupsLeftOut' | 'protocol'
>;

/** Persists a member's state across runs. Both methods are synchronous and never throw. */
export interface GossipStore {
  /** Undefined on the first start or if the state is unreadable. */
  load(): Snapshot | undefined;
  /** Called at most every few seconds, and on shutdown. */
  save(snapshot: Snapshot): void;
}

export interface Snapshot {
  /** The next run starts above this value. */
  readonly incarnation: number;
  readonly members: readonly RememberedMember[];
  /** Oldest first. */
  readonly history: readonly MemberChange[];
}

export interface RememberedMember {
  readonly broadcast: Broadcast & { readonly kind: 'alive' };
  readonly state: MemberState;
  /** Wall-clock time. */
  readonly sinceMs: number;
  /** Set if the member has left. */
  readonly left: (Broadcast & { readonly kind: 'left' }) | null;
}
