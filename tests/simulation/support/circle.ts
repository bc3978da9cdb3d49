import type { MetadataBroadcast } from '@/agent/cluster/gossip/broadcast';
import { Member } from '@/agent/cluster/gossip/member';
import { Roster } from '@/agent/cluster/gossip/roster';
import type { HashSums } from '@/agent/cluster/gossip/status-hash';

/** Aggregates over all members. Each member copies them and subtracts itself. */
class Sums extends Roster {
  constructor(cards: readonly MetadataBroadcast[]) {
    super(cards[0]?.metadata.zone ?? '');
    for (const { metadata } of cards) this.countSelf(metadata, 1);
  }

  addTo(sums: HashSums, view: HashSums): void {
    sums.addAll(this.sums);
    view.addAll(this.view);
  }
}

/**
 * Bootstraps full membership directly. Discovery among a thousand members takes a million messages
 * and is measured elsewhere.
 */
export class Circle {
  readonly cards: readonly MetadataBroadcast[];
  readonly sums: Sums;
  readonly #places: ReadonlyMap<string, number>;

  constructor(cards: readonly MetadataBroadcast[]) {
    this.cards = cards;
    this.sums = new Sums(cards);
    this.#places = new Map(cards.map(({ metadata }, place) => [metadata.id, place]));
  }

  placeOf(id: string): number {
    return this.#places.get(id) ?? -1;
  }

  /** That member's view of the others. */
  rosterOf(id: string): Roster {
    return new CircleRoster(this, this.placeOf(id));
  }
}

/**
 * A sparse roster for a member of the circle. A `Member` exists only for peers whose state changed
 * in its view; other entries are holes. A million objects would dominate the simulation's memory
 * and time.
 */
class CircleRoster extends Roster {
  readonly #circle: Circle;
  /** Index of this member, which its own list omits. */
  readonly #own: number;
  #unmetCount: number;

  constructor(circle: Circle, own: number) {
    const metadata = circle.cards[own]?.metadata;
    super(metadata?.zone ?? '');
    this.#circle = circle;
    this.#own = own;
    this.#unmetCount = circle.cards.length - 1;
    this.present.length = this.#unmetCount;
    circle.sums.addTo(this.sums, this.view);
    if (metadata !== undefined) this.countSelf(metadata, -1);
  }

  override get(id: string): Member | undefined {
    const met = super.get(id);
    if (met !== undefined || this.#unmetCount === 0) return met;
    const seat = this.#circle.placeOf(id);
    if (seat === -1 || seat === this.#own) return undefined;
    const place = seat > this.#own ? seat - 1 : seat;
    const isUnmet = place < this.present.length && this.present[place] === undefined;
    return isUnmet ? this.presentAt(place) : undefined;
  }

  override get size(): number {
    return super.size + this.#unmetCount;
  }

  override all(): Iterable<Member> {
    for (let place = 0; this.#unmetCount > 0; place++) this.presentAt(place);
    return super.all();
  }

  protected override presentAt(place: number): Member | undefined {
    const met = super.presentAt(place);
    if (met !== undefined || place >= this.present.length) return met;
    const broadcast = this.#circle.cards[place < this.#own ? place : place + 1];
    if (broadcast === undefined) return undefined;
    const member = new Member(broadcast, 0);
    member.place = place;
    this.present[place] = member;
    this.members.set(member.id, member);
    this.#unmetCount -= 1;
    return member;
  }

  /** The last entry fills the freed slot. */
  protected override removePresent(place: number): void {
    this.presentAt(this.present.length - 1);
    super.removePresent(place);
  }
}
