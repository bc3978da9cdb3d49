import type { MemberState, MemberView } from '@/common/fleet/member';
import type { LeftBroadcast, MetadataBroadcast, SuspectBroadcast } from './broadcast';
import type { MemberStatus } from './message';
import type { RoundTrip } from './round-trip';
import type { Suspicion } from './suspicion';

/** The local view of one member. Only the roster changes its state. */
export class Member {
  broadcast: MetadataBroadcast;
  state: MemberState;
  /** The monotonic time of the last state change. */
  changedMs: number;
  /** Its index in the roster's list of present or dead members. */
  place = -1;
  /** The open suspicion, or the evidence for a dead member. */
  suspicion: Suspicion | null = null;
  left: LeftBroadcast | null = null;
  /**
   * For a member that is gone: the relay statement sent to other zones, or by which it was declared
   * gone.
   */
  verdict: SuspectBroadcast | null = null;
  roundTrip: RoundTrip | null = null;
  /** Restored from the previous run and not yet seen: presumed dead, without evidence. */
  isRemembered = false;

  constructor(broadcast: MetadataBroadcast, nowMs: number) {
    this.broadcast = broadcast;
    this.state = 'alive';
    this.changedMs = nowMs;
  }

  get id(): string {
    return this.broadcast.metadata.id;
  }

  get incarnation(): number {
    return this.broadcast.metadata.incarnation;
  }

  get address(): string {
    return this.broadcast.metadata.addresses[0] ?? '';
  }

  get status(): MemberStatus {
    return { id: this.id, incarnation: this.incarnation, state: this.state };
  }

  /** Why it is considered gone: suspicions in its own zone, or a relay statement elsewhere. */
  get #evidence(): readonly SuspectBroadcast[] {
    if (this.suspicion !== null) return this.suspicion.reports;
    const isOutOfSight = this.state === 'left' && this.left === null;
    return this.verdict === null || isOutOfSight ? [] : [this.verdict];
  }

  /** @param wallOf converts monotonic time to wall-clock time */
  view(wallOf: (nowMs: number) => number): MemberView {
    return {
      metadata: this.broadcast.metadata,
      card: this.broadcast.metadata,
      state: this.state,
      sinceMs: wallOf(this.changedMs),
      accusations: this.#evidence.map(({ report }) => report),
      heardMs: this.roundTrip === null ? null : wallOf(this.roundTrip.lastSeenMs),
      roundTripMs: this.roundTrip?.smoothedMs ?? null,
    };
  }
}
