import type { MemberMetadata, SuspicionReport } from '@/common/fleet/member';
import type { SuspectBroadcast } from './broadcast';
import type { GossipDeps } from './gossip-deps';
import type { Member } from './member';
import type { Broadcast } from './message';

/** Announces this zone's dead members to other zones, which do not probe them. */
export class FailureAnnouncer {
  readonly #deps: Pick<GossipDeps, 'clock' | 'keys'>;

  constructor(deps: Pick<GossipDeps, 'clock' | 'keys'>) {
    this.#deps = deps;
  }

  /** Proof for another zone that a member is gone; null if it is up or has changed zone. */
  departureProofOf(member: Member): Broadcast | null {
    const { left, state } = member;
    if (state === 'dead') return this.#of(member);
    if (state !== 'left' || left === null) return null;
    // Other zones do not know this zone's master key.
    return left.by === 'itself' ? left : this.#of(member);
  }

  /** Declares an absent member gone, given its metadata. */
  declareGone({ id, incarnation }: MemberMetadata): SuspectBroadcast {
    const { clock, keys } = this.#deps;
    const report: SuspicionReport = {
      subject: id,
      incarnation,
      accuser: keys.id,
      atMs: clock.wallMs(),
      failure: 'judged',
      helpers: [],
    };
    const unsigned = { kind: 'accused', report } as const;
    return { ...unsigned, signature: keys.sign(unsigned) };
  }

  /** Signed once for each incarnation. */
  #of(member: Member): SuspectBroadcast {
    const { verdict } = member;
    if (verdict?.report.incarnation === member.incarnation) return verdict;
    const signed = this.declareGone(member.broadcast.metadata);
    member.verdict = signed;
    return signed;
  }
}
