import type { Random } from '@/common/base/random';
import type { MemberMetadata, MemberState } from '@/common/fleet/member';
import { isPresent, type MetadataBroadcast } from './broadcast';
import type { Member } from './member';
import { BUCKET_COUNT, bucketOf, HashSums, statusHash } from './status-hash';

/**
 * All other known members. Those of other zones count in the list hashes but are never probed or
 * picked. Per-packet and per-tick operations take constant time: next probe target, random
 * selection and list hashes.
 */
export class Roster {
  readonly #zone: string;
  protected readonly members = new Map<string, Member>();
  /** Alive and suspected members. Those already probed in this round come first. */
  protected readonly present: Member[] = [];
  readonly #dead: Member[] = [];
  /**
   * Suspected, dead and departed members by address. Each is sent its state when it makes contact.
   */
  readonly #unhealthy = new Map<string, Member>();
  /** The live relays of other zones. */
  readonly #relays = new Map<string, Set<Member>>();
  protected readonly sums = new HashSums(BUCKET_COUNT);
  protected readonly view = new HashSums(1);
  /** Called when a member is added or changes. */
  onListed: () => void = () => {};
  #probed = 0;
  #remoteMembers = 0;

  /** @param zone this member's zone */
  constructor(zone: string) {
    this.#zone = zone;
  }

  get(id: string): Member | undefined {
    return this.members.get(id);
  }

  get size(): number {
    return this.members.size;
  }

  /** The number of members in other zones. */
  get remoteCount(): number {
    return this.#remoteMembers;
  }

  isRemote({ broadcast }: Member): boolean {
    return broadcast.metadata.zone !== this.#zone;
  }

  /** The known relays of another zone. */
  relaysOf(zone: string): readonly Member[] {
    return [...(this.#relays.get(zone) ?? [])];
  }

  /** The number of members up in this zone, including this one. */
  get presentCount(): number {
    return this.present.length + 1;
  }

  get deadCount(): number {
    return this.#dead.length;
  }

  all(): Iterable<Member> {
    return this.members.values();
  }

  /** Dead and departed members. */
  gone(): Member[] {
    const members = [...this.members.values()];
    return members.filter(({ state }) => state === 'dead' || state === 'left');
  }

  /**
   * @returns undefined if another member has taken the address, such as a new agent on the same
   *   host
   */
  unhealthyAt(address: string): Member | undefined {
    const member = this.#unhealthy.get(address);
    if (member === undefined) return undefined;
    const isInUse = this.present.some((other) => {
      return other.state === 'alive' && other.broadcast.metadata.addresses.includes(address);
    });
    if (isInUse) this.#unhealthy.delete(address);
    return isInUse ? undefined : member;
  }

  add(member: Member): void {
    this.members.set(member.id, member);
    this.#enlist(member);
  }

  remove(member: Member): void {
    this.#strike(member);
    this.members.delete(member.id);
  }

  /** The only way to change a member's metadata or state. */
  change(
    member: Member,
    to: { broadcast?: MetadataBroadcast; state?: MemberState; nowMs: number },
  ): void {
    this.#strike(member);
    if (to.broadcast !== undefined) member.broadcast = to.broadcast;
    if (to.state !== undefined && to.state !== member.state) {
      member.state = to.state;
      member.changedMs = to.nowMs;
    }
    this.#enlist(member);
  }

  /** Adds this member to the hashes, or removes it. */
  countSelf(metadata: MemberMetadata, sign: 1 | -1): void {
    this.#sum(metadata, 'alive', sign);
  }

  /** Round robin, reshuffled each round (SWIM §4.3). */
  nextToProbe(random: Random): Member | undefined {
    const list = this.present;
    if (this.#probed >= list.length) this.#probed = 0;
    const chosen = this.#probed + Math.floor(random.next() * (list.length - this.#probed));
    const member = this.presentAt(chosen);
    if (member === undefined) return undefined;
    this.#put(list, this.presentAt(this.#probed), chosen);
    this.#put(list, member, this.#probed);
    this.#probed += 1;
    return member;
  }

  /** Picks up to `count` distinct live members at random. */
  pick(
    count: number,
    random: Random,
    isWanted: (member: Member) => boolean = () => true,
  ): Member[] {
    const picked: Member[] = [];
    for (let tries = 0; tries < 4 * count && picked.length < count; tries++) {
      const member = this.presentAt(Math.floor(random.next() * this.present.length));
      if (member !== undefined && !picked.includes(member) && isWanted(member)) picked.push(member);
    }
    return picked;
  }

  pickDead(random: Random): Member | undefined {
    return this.#dead[Math.floor(random.next() * this.#dead.length)];
  }

  /** One hash per bucket. */
  buckets(): bigint[] {
    return Array.from({ length: BUCKET_COUNT }, (_, index) => this.sums.at(index));
  }

  /** A hash of the alive and suspected members, ignoring incarnations. */
  digest(): string {
    return this.view.at(0).toString(16).padStart(16, '0');
  }

  protected presentAt(place: number): Member | undefined {
    return this.present[place];
  }

  #enlist(member: Member): void {
    this.onListed();
    this.#sum(member.broadcast.metadata, member.state, 1);
    if (this.isRemote(member)) {
      this.#remoteMembers += 1;
      this.#setRelay(member, member.state === 'alive');
      return;
    }
    if (isPresent(member.state)) this.#append(this.present, member);
    if (member.state === 'dead') this.#append(this.#dead, member);
    if (member.state !== 'alive') {
      for (const address of member.broadcast.metadata.addresses)
        this.#unhealthy.set(address, member);
    }
  }

  #setRelay(member: Member, isUp: boolean): void {
    const { zone, isRelay } = member.broadcast.metadata;
    if (!isRelay) return;
    const relays = this.#relays.get(zone) ?? new Set();
    if (isUp) relays.add(member);
    else relays.delete(member);
    if (relays.size > 0) this.#relays.set(zone, relays);
    else this.#relays.delete(zone);
  }

  #strike(member: Member): void {
    this.#sum(member.broadcast.metadata, member.state, -1);
    if (this.isRemote(member)) {
      this.#remoteMembers -= 1;
      this.#setRelay(member, false);
      return;
    }
    if (isPresent(member.state)) this.removePresent(member.place);
    if (member.state === 'dead') this.#fill(this.#dead, member.place);
    for (const address of member.broadcast.metadata.addresses) {
      if (this.#unhealthy.get(address) === member) this.#unhealthy.delete(address);
    }
  }

  #append(list: Member[], member: Member): void {
    member.place = list.length;
    list.push(member);
  }

  /**
   * Fills the slot with the last member probed in this round, and that member's slot with the last
   * entry.
   */
  protected removePresent(place: number): void {
    if (place >= this.#probed) {
      this.#fill(this.present, place);
      return;
    }
    this.#probed -= 1;
    this.#put(this.present, this.present[this.#probed], place);
    this.#fill(this.present, this.#probed);
  }

  #fill(list: Member[], place: number): void {
    const last = list.pop();
    if (place < list.length) this.#put(list, last, place);
  }

  #put(list: Member[], member: Member | undefined, place: number): void {
    if (member === undefined) return;
    list[place] = member;
    member.place = place;
  }

  #sum(
    { bootEpochMs, id, incarnation, zone }: MemberMetadata,
    state: MemberState,
    sign: 1 | -1,
  ): void {
    const status = { id, incarnation, state, bootEpochMs };
    this.sums.change(bucketOf(id), statusHash(status), sign);
    if (isPresent(state) && zone === this.#zone) {
      this.view.change(0, statusHash({ ...status, incarnation: 0, bootEpochMs: 0 }), sign);
    }
  }
}
