import type { Cancel } from '@/common/base/clock';
import { broadcastKey, type MetadataBroadcast } from './broadcast';
import type { CrossZoneExchange } from './cross-zone-exchange';
import type { FailureAnnouncer } from './failure-announcer';
import type { GossipDeps, RememberedMember } from './gossip-deps';
import type { LocalMember } from './local-member';
import type { Member } from './member';
import type { Broadcast } from './message';
import type { Roster } from './roster';
import type { UnlistedMembers } from './unlisted-members';
import type { UnreachableZones } from './unreachable-zones';
import type { ZoneVisibility } from './zone-visibility';

/** Relays contacted per neighbouring zone, in case one is down. */
const RELAY_FANOUT = 2;
/** Queued broadcasts per zone. Push-pull recovers the rest. */
const WAITING_MAX = 1_024;
/** The delay before push-pull after startup or a trigger. */
const SOON_MS = 1_000;
/** Relays from the last run to contact while none is known. */
const REMEMBERED_MAX = 8;

interface BorderParts {
  readonly horizon: ZoneVisibility;
  readonly own: LocalMember;
  readonly roster: Roster;
  readonly verdicts: FailureAnnouncer;
  readonly exchange: CrossZoneExchange;
  readonly silent: UnreachableZones;
  readonly unlisted: UnlistedMembers;
}

/**
 * Forwards visible broadcasts to neighbouring relays immediately, and runs periodic push-pull to
 * recover lost datagrams.
 */
export class ZoneRelay {
  readonly #deps: GossipDeps;
  readonly #parts: BorderParts;
  /** By zone, then by broadcast key. */
  readonly #waiting = new Map<string, Map<string, Broadcast>>();
  /** Relay addresses from the last run, by zone. */
  readonly #remembered = new Map<string, readonly string[]>();
  #cancelMeeting: Cancel = () => undefined;
  #cancelForward: Cancel | null = null;
  #nextMeetingMs = Number.POSITIVE_INFINITY;
  #sentMs = Number.NEGATIVE_INFINITY;
  #isRunning = false;
  #isSpeaking = false;

  constructor(deps: GossipDeps, parts: BorderParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** Restores the addresses to try while no member of a neighbouring zone is known. */
  recall(members: readonly Pick<RememberedMember, 'broadcast'>[]): void {
    for (const { broadcast } of members) {
      const { addresses, isRelay, zone } = broadcast.metadata;
      const [address] = addresses;
      const known = this.#remembered.get(zone) ?? [];
      if (!isRelay || address === undefined || known.length >= REMEMBERED_MAX) continue;
      this.#remembered.set(zone, [...known, address]);
    }
  }

  start(): void {
    this.#isRunning = true;
    this.soon();
  }

  stop(): void {
    this.#isRunning = false;
    this.#nextMeetingMs = Number.POSITIVE_INFINITY;
    this.#cancelMeeting();
    this.#cancelForward?.();
    this.#cancelForward = null;
  }

  /** Schedules an early push-pull. */
  soon(): void {
    if (this.#parts.horizon.neighbours.length === 0) return;
    this.#meetIn(SOON_MS * (0.5 + this.#deps.random.next()));
  }

  /** Runs push-pull with an address, trying each child zone's key. */
  join(
    address: string,
    done: (isJoined: boolean) => void,
    [zone, ...others] = this.#parts.horizon.below,
  ): void {
    if (zone === undefined) {
      done(false);
      return;
    }
    this.#parts.exchange.begin(zone, address, ({ is }) => {
      if (is === 'done') done(true);
      else this.join(address, done, others);
    });
  }

  /** Called for each broadcast to this member's own zone. */
  forward(broadcast: Broadcast): void {
    const { own, silent } = this.#parts;
    const isNew = own.metadata.isRelay && !this.#isSpeaking;
    this.#isSpeaking = own.metadata.isRelay;
    if (!this.#isRunning || !own.metadata.isRelay) return;
    if (isNew) this.soon();
    const metadata = this.#metadataOf(broadcast);
    const isOfOwnZone = metadata?.zone === own.metadata.zone;
    // Suspicions stay within the zone; deaths are forwarded by `forwardDeath`.
    if (metadata === undefined || (broadcast.kind === 'accused' && isOfOwnZone)) return;
    const shown = this.#forOtherZones(broadcast);
    if (shown !== null) this.#spread(shown, metadata);
    // Other members of this zone lost contact and consider it dead. Let it refute that.
    if (broadcast.kind === 'accused' && silent.isVouchedFor(metadata.id)) this.soon();
  }

  /** Other zones do not know this zone's master key. */
  #forOtherZones(broadcast: Broadcast): Broadcast | null {
    const { roster, verdicts } = this.#parts;
    if (broadcast.kind !== 'left' || broadcast.by === 'itself') return broadcast;
    const member = roster.get(broadcast.id);
    return member === undefined ? broadcast : verdicts.departureProofOf(member);
  }

  /** Called when this member declares a member of its zone dead. */
  forwardDeath(member: Member): void {
    const { own, verdicts } = this.#parts;
    if (!this.#isRunning || !own.metadata.isRelay) return;
    const verdict = verdicts.departureProofOf(member);
    if (verdict !== null) this.#spread(verdict, member.broadcast.metadata);
    // With few relays on a lossy link, all may miss it.
    this.soon();
  }

  /** Nothing is queued for other zones. */
  get isAnnounced(): boolean {
    return this.#cancelForward === null;
  }

  #metadataOf(broadcast: Broadcast): Member['broadcast']['metadata'] | undefined {
    const { own, roster } = this.#parts;
    if (broadcast.kind === 'event') return undefined;
    if (broadcast.kind === 'alive') return broadcast.metadata;
    const id = broadcast.kind === 'left' ? broadcast.id : broadcast.report.subject;
    return id === own.metadata.id ? own.metadata : roster.get(id)?.broadcast.metadata;
  }

  #spread(broadcast: Broadcast, metadata: Member['broadcast']['metadata']): void {
    const { horizon } = this.#parts;
    for (const zone of horizon.neighbours) {
      if (horizon.isOurs(zone, metadata.zone) && horizon.isShared(zone, metadata))
        this.enqueue(zone, broadcast);
    }
  }

  /** Queues a broadcast for the zone's relays. */
  enqueue(zone: string, broadcast: Broadcast): void {
    const waiting = this.#waiting.get(zone) ?? new Map<string, Broadcast>();
    if (waiting.size < WAITING_MAX) waiting.set(broadcastKey(broadcast), broadcast);
    this.#waiting.set(zone, waiting);
    if (this.#cancelForward !== null) return;
    const { clock, config } = this.#deps;
    const nextMs = this.#sentMs + config.gossipIntervalMs;
    this.#cancelForward = clock.after(Math.max(0, nextMs - clock.nowMs()), () => this.#send());
  }

  #send(): void {
    this.#cancelForward = null;
    this.#sentMs = this.#deps.clock.nowMs();
    const { transport } = this.#deps;
    for (const [zone, waiting] of this.#waiting) {
      const route = transport.routeTo(this.#parts.horizon.keyZoneOf(zone));
      const packets = packed([...waiting.values()], transport);
      for (const { address } of this.#relaysOf(zone).slice(0, RELAY_FANOUT)) {
        for (const batch of packets) route.send(address, { kind: 'broadcasts', broadcasts: batch });
      }
    }
    this.#waiting.clear();
  }

  #meetIn(delayMs: number): void {
    const { clock } = this.#deps;
    const atMs = clock.nowMs() + delayMs;
    if (!this.#isRunning || atMs >= this.#nextMeetingMs) return;
    this.#cancelMeeting();
    this.#nextMeetingMs = atMs;
    this.#cancelMeeting = clock.after(delayMs, () => this.#meet());
  }

  #meet(): void {
    const { config, random } = this.#deps;
    const { horizon, own } = this.#parts;
    this.#nextMeetingMs = Number.POSITIVE_INFINITY;
    if (horizon.neighbours.length === 0) return;
    this.#meetIn(config.borderIntervalMs * (0.75 + random.next() / 2));
    if (!own.metadata.isRelay) return;
    for (const zone of horizon.neighbours) this.#compareWith(zone, this.#placesIn(zone));
  }

  /**
   * Compares with each relay until every live remote member was listed.
   * @param lacked missing from all responses so far; null before the first
   */
  #compareWith(
    zone: string,
    [address, ...others]: readonly string[],
    lacked: ReadonlySet<MetadataBroadcast> | null = null,
  ): void {
    const { exchange, silent, unlisted } = this.#parts;
    if (!this.#isRunning) return;
    if (address === undefined || lacked?.size === 0) {
      if (lacked === null) silent.missed(zone, (gone) => this.recall(gone));
      else unlisted.note(zone, [...lacked]);
      return;
    }
    exchange.begin(zone, address, (outcome) => {
      if (outcome.is === 'failed') return this.#compareWith(zone, others, lacked);
      silent.recordContact(zone);
      const still = outcome.unlisted.filter((broadcast) => lacked?.has(broadcast) ?? true);
      this.#compareWith(zone, others, new Set(still));
    });
  }

  #placesIn(zone: string): readonly string[] {
    const relays = this.#relaysOf(zone).map(({ address }) => address);
    return relays.length > 0 ? relays : (this.#remembered.get(zone) ?? []);
  }

  /** In random order. */
  #relaysOf(zone: string): readonly Member[] {
    const keyed = this.#parts.roster
      .relaysOf(zone)
      .map((member) => ({ member, key: this.#deps.random.next() }));
    return keyed.sort((a, b) => a.key - b.key).map(({ member }) => member);
  }
}

/**
 * Packs broadcasts in order into as few packets as possible. Oversized ones are left to push-pull.
 */
function packed(
  broadcasts: readonly Broadcast[],
  transport: GossipDeps['transport'],
): Broadcast[][] {
  const packets: Broadcast[][] = [];
  let bytesLeft = 0;
  for (const piece of broadcasts) {
    const sizeBytes = transport.sizeOf(piece);
    if (sizeBytes > transport.broadcastBytesMax) continue;
    if (sizeBytes > bytesLeft) {
      packets.push([]);
      bytesLeft = transport.broadcastBytesMax;
    }
    packets.at(-1)?.push(piece);
    bytesLeft -= sizeBytes;
  }
  return packets;
}
