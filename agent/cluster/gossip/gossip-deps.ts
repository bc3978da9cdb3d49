import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { MemberChange, MemberMetadata, MemberState } from '@/common/fleet/member';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import type { GossipConfig } from './config';
import type { Broadcast, KeyLineage, Signature } from './message';
import type { Roster } from './roster';
import type { Transport } from './transport';

/** All that the protocol is handed; it reads no clock, rolls no dice and opens nothing by itself. */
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
  /** The list to begin with, where all of a simulated zone know one another; an empty one otherwise. */
  readonly roster?: Roster;
  readonly facts: MetadataFacts;
  /** The known zone hierarchy; absent for a single zone. */
  readonly places?: readonly ZonePlace[];
}

export type Unsigned<T> = T extends { readonly signature: Signature }
  ? Omit<T, 'signature'>
  : never;

/** Signs with this member's key and verifies other members' signatures. */
export interface MemberKeys {
  /** Of this member: the hash of `lineage.firstKey`. */
  readonly id: string;
  readonly lineage: KeyLineage;
  /** Over what `news` says, by the newest key of the lineage. */
  sign(broadcast: Unsigned<Broadcast>): Signature;
  /**
   * @param lineage of the required signer: the member, the suspecting member or the event's sender.
   *   A `left` may also be signed with the master key.
   */
  verify(broadcast: Broadcast, lineage: KeyLineage): boolean;
}

/** Orders the runs of one id; the transport seals with it, so the two agree. */
export interface BootEpoch {
  readonly valueMs: number;
  /** Another run with this key shows the same one, or a later that is no longer there. */
  renew(aboveMs: number): void;
}

/** What a member says of itself, as far as the protocol does not know it by itself. */
export type MetadataFacts = Omit<
  MemberMetadata,
  'id' | 'incarnation' | 'bootEpochMs' | 'groupsLeftOut' | 'protocol'
>;

/** Where a member's state outlives its run. Both are synchronous, and neither throws. */
export interface GossipStore {
  /** Undefined at the first start, or when what was there cannot be read. */
  load(): Snapshot | undefined;
  /** At most every few seconds, and at the end. */
  save(snapshot: Snapshot): void;
}

export interface Snapshot {
  /** The next run goes on above it. */
  readonly incarnation: number;
  readonly members: readonly RememberedMember[];
  /** Oldest first. */
  readonly history: readonly MemberChange[];
}

export interface RememberedMember {
  readonly news: Broadcast & { readonly kind: 'alive' };
  readonly state: MemberState;
  /** By the wall clock. */
  readonly sinceMs: number;
  /** Of one who left. */
  readonly left: (Broadcast & { readonly kind: 'left' }) | null;
}
