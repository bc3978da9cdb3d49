import type { MemberState, MemberView } from '@/common/fleet/member';
import type { LeftBroadcast, MetadataBroadcast, SuspectBroadcast } from './broadcast';
import type { MemberStatus } from './message';
import type { RoundTrip } from './round-trip';
import type { Suspicion } from './suspicion';

/** The local view of one member. Only the roster changes its state. */
export class Member {
  news: MetadataBroadcast;
  state: MemberState;
  /** Since when it is in this state, monotonic. */
  changedMs: number;
  /** Where it is in the roster's list of the present, or of the dead. */
  place = -1;
  /** While it is a suspect; of one that is dead, why. */
  suspicion: Suspicion | null = null;
  left: LeftBroadcast | null = null;
  /** Of one that is gone: what a relay says of it to other zones, or has given it up by. */
  verdict: SuspectBroadcast | null = null;
  roundTrip: RoundTrip | null = null;
  /** Restored from the previous run and not yet seen: presumed dead, without evidence. */
  isRemembered = false;

  constructor(broadcast: MetadataBroadcast, nowMs: number) {
    this.news = broadcast;
    this.state = 'alive';
    this.changedMs = nowMs;
  }

  get id(): string {
    return this.news.card.id;
  }

  get incarnation(): number {
    return this.news.card.incarnation;
  }

  get address(): string {
    return this.news.card.addresses[0] ?? '';
  }

  get standing(): MemberStatus {
    return { id: this.id, incarnation: this.incarnation, state: this.state };
  }

  /** Why it is held for gone: in its own zone by many, elsewhere by the word of a relay. */
  get #evidence(): readonly SuspectBroadcast[] {
    if (this.suspicion !== null) return this.suspicion.accusations;
    const isOutOfSight = this.state === 'left' && this.left === null;
    return this.verdict === null || isOutOfSight ? [] : [this.verdict];
  }

  /** @param wallOf what the wall clock showed at a monotonic time */
  view(wallOf: (nowMs: number) => number): MemberView {
    return {
      card: this.news.card,
      state: this.state,
      sinceMs: wallOf(this.changedMs),
      accusations: this.#evidence.map(({ accusation }) => accusation),
      heardMs: this.roundTrip === null ? null : wallOf(this.roundTrip.heardMs),
      roundTripMs: this.roundTrip?.smoothedMs ?? null,
    };
  }
}
