import { isPresent } from './broadcast';
import type { GossipDeps } from './gossip-deps';
import type { Member } from './member';
import type { PacketSender } from './packet-sender';
import type { RemoteMembers } from './remote-members';
import type { Roster } from './roster';
import type { ZoneVisibility } from './zone-visibility';

/** Consecutive push-pull rounds without contact with a zone. */
const MISSED_MAX = 12;

interface SilentZonesParts {
  readonly horizon: ZoneVisibility;
  readonly roster: Roster;
  readonly mail: PacketSender;
  readonly remoteMembers: RemoteMembers;
}

/**
 * Detects the loss of a whole child zone. After two minutes without contact, a relay asks the other
 * relays, and declares the zone's members gone if none has contact. A live member refutes this.
 */
export class UnreachableZones {
  readonly #deps: GossipDeps;
  readonly #parts: SilentZonesParts;
  /** When each zone was last seen, or first missed. */
  readonly #seenMs = new Map<string, number>();
  /** Whether the last exchange with each neighbouring zone succeeded. */
  readonly #links = new Map<string, boolean>();

  constructor(deps: GossipDeps, parts: SilentZonesParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** Records a push-pull with a neighbouring zone. */
  recordContact(zone: string): void {
    this.#seenMs.set(zone, this.#deps.clock.nowMs());
    this.#links.set(zone, true);
  }

  /** @returns `undefined` if this member has not tried to reach the zone */
  isReachable(zone: string): boolean | undefined {
    return this.#links.get(zone);
  }

  /** Whether this relay recently had contact with the member's zone or one in between. */
  isVouchedFor(id: string): boolean {
    const member = this.#parts.roster.get(id);
    const zone = member === undefined ? undefined : this.#neighbourOf(member);
    return zone !== undefined && this.#seenMs.has(zone) && !this.#isSilent(zone);
  }

  /**
   * Records that no member of the neighbouring zone responded.
   * @param onGone receives all members that were considered up there
   */
  missed(zone: string, onGone: (members: readonly Member[]) => void): void {
    const { roster, remoteMembers } = this.#parts;
    if (!this.#seenMs.has(zone)) this.recordContact(zone);
    this.#links.set(zone, false);
    if (!this.#isSilent(zone)) return;
    const isLost = (one: Member) => isPresent(one.state) && this.#neighbourOf(one) === zone;
    const [first] = [...roster.all()].filter(isLost);
    if (first === undefined) return;
    this.#queryOtherRelays(first, this.#fellows(), () => {
      const lost = this.#isSilent(zone) ? [...roster.all()].filter(isLost) : [];
      for (const member of lost) remoteMembers.declareGone(member);
      onGone(lost);
    });
  }

  /** Asks each relay in turn until one has contact. */
  #queryOtherRelays(
    lost: Member,
    [fellow, ...others]: readonly Member[],
    onNone: () => void,
  ): void {
    if (fellow === undefined) {
      onNone();
      return;
    }
    const { probeIntervalMs } = this.#deps.config;
    const request = { kind: 'ping', target: lost.id } as const;
    this.#parts.mail.ask(fellow.address, request, probeIntervalMs, (answer) => {
      const hasResponded = typeof answer === 'object' && answer.kind === 'pong';
      if (!hasResponded) this.#queryOtherRelays(lost, others, onNone);
    });
  }

  #fellows(): readonly Member[] {
    const { roster } = this.#parts;
    return [...roster.all()].filter((one) => {
      return !roster.isRemote(one) && one.broadcast.metadata.isRelay && isPresent(one.state);
    });
  }

  /** The child zone through which a member's broadcasts arrive. */
  #neighbourOf({ broadcast }: Member): string | undefined {
    const { horizon } = this.#parts;
    return horizon.below.find((each) => horizon.isWithin(each, broadcast.metadata.zone));
  }

  #isSilent(zone: string): boolean {
    const { clock, config } = this.#deps;
    const seenMs = this.#seenMs.get(zone) ?? clock.nowMs();
    return clock.nowMs() - seenMs > MISSED_MAX * config.borderIntervalMs;
  }
}
