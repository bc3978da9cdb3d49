import type { Random } from '@/common/base/random';
import type { MemberMetadata, MemberState } from '@/common/fleet/member';
import { isPresent, type MetadataBroadcast } from './broadcast';
import type { Member } from './member';
import { BUCKET_COUNT, bucketOf, HashSums, statusHash } from './status-hash';

/**
 * All other members that are known. Those of other zones stand apart: they count in the hashes, by
 * which lists are compared, and are neither probed nor picked. Whatever is asked a packet or a tick
 * costs the same however many there are: whom to probe next, some at random, the hashes of the list.
 */
export class Roster {
  readonly #zone: string;
  protected readonly members = new Map<string, Member>();
  /** Those that are up as far as is known, suspects too; probed ones of this round first. */
  protected readonly present: Member[] = [];
  readonly #dead: Member[] = [];
  /**
   * Suspected, dead and departed members by address. Each is sent its state when it makes contact.
   */
  readonly #troubled = new Map<string, Member>();
  /** Of other zones, those that are up and speak for theirs. */
  readonly #relays = new Map<string, Set<Member>>();
  protected readonly sums = new HashSums(BUCKET_COUNT);
  protected readonly view = new HashSums(1);
  #probed = 0;
  #remoteMembers = 0;

  /** @param zone of this member */
  constructor(zone: string) {
    this.#zone = zone;
  }

  get(id: string): Member | undefined {
    return this.members.get(id);
  }

  get size(): number {
    return this.members.size;
  }

  /** How many are of other zones. */
  get remoteCount(): number {
    return this.#remoteMembers;
  }

  isStranger({ news }: Member): boolean {
    return news.card.zone !== this.#zone;
  }

  /** Who speaks for another zone, as far as is known. */
  relaysOf(zone: string): readonly Member[] {
    return [...(this.#relays.get(zone) ?? [])];
  }

  /** How many of this zone are up, this member too. */
  get presentCount(): number {
    return this.present.length + 1;
  }

  get deadCount(): number {
    return this.#dead.length;
  }

  all(): Iterable<Member> {
    return this.members.values();
  }

  /** The dead, and those who left. */
  gone(): Member[] {
    const members = [...this.members.values()];
    return members.filter(({ state }) => state === 'dead' || state === 'left');
  }

  /** @returns nobody where another took its place: a new agent on the machine of a dead one */
  troubledAt(address: string): Member | undefined {
    const member = this.#troubled.get(address);
    if (member === undefined) return undefined;
    const isTaken = this.present.some((other) => {
      return other.state === 'alive' && other.news.card.addresses.includes(address);
    });
    if (isTaken) this.#troubled.delete(address);
    return isTaken ? undefined : member;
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
    to: { news?: MetadataBroadcast; state?: MemberState; nowMs: number },
  ): void {
    this.#strike(member);
    if (to.news !== undefined) member.news = to.news;
    if (to.state !== undefined && to.state !== member.state) {
      member.state = to.state;
      member.changedMs = to.nowMs;
    }
    this.#enlist(member);
  }

  /** This member itself counts in the hashes. */
  countSelf(card: MemberMetadata, sign: 1 | -1): void {
    this.#sum(card, 'alive', sign);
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

  /** Up to `count` different ones that are up, by chance. */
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

  /** One hash for each part of the list. */
  buckets(): bigint[] {
    return Array.from({ length: BUCKET_COUNT }, (_, index) => this.sums.at(index));
  }

  /** Over who is up and who is suspected; incarnations do not count. */
  digest(): string {
    return this.view.at(0).toString(16).padStart(16, '0');
  }

  protected presentAt(place: number): Member | undefined {
    return this.present[place];
  }

  #enlist(member: Member): void {
    this.#sum(member.news.card, member.state, 1);
    if (this.isStranger(member)) {
      this.#remoteMembers += 1;
      this.#setRelay(member, member.state === 'alive');
      return;
    }
    if (isPresent(member.state)) this.#append(this.present, member);
    if (member.state === 'dead') this.#append(this.#dead, member);
    if (member.state !== 'alive') {
      for (const address of member.news.card.addresses) this.#troubled.set(address, member);
    }
  }

  #setRelay(member: Member, isUp: boolean): void {
    const { zone, isRelay } = member.news.card;
    if (!isRelay) return;
    const relays = this.#relays.get(zone) ?? new Set();
    if (isUp) relays.add(member);
    else relays.delete(member);
    if (relays.size > 0) this.#relays.set(zone, relays);
    else this.#relays.delete(zone);
  }

  #strike(member: Member): void {
    this.#sum(member.news.card, member.state, -1);
    if (this.isStranger(member)) {
      this.#remoteMembers -= 1;
      this.#setRelay(member, false);
      return;
    }
    if (isPresent(member.state)) this.strikePresent(member.place);
    if (member.state === 'dead') this.#fill(this.#dead, member.place);
    for (const address of member.news.card.addresses) {
      if (this.#troubled.get(address) === member) this.#troubled.delete(address);
    }
  }

  #append(list: Member[], member: Member): void {
    member.place = list.length;
    list.push(member);
  }

  /** Its place goes to the last one that was probed this round, and the place of that to the last. */
  protected strikePresent(place: number): void {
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
