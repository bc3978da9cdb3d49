import type { MetadataBroadcast } from '@/agent/cluster/gossip/broadcast';
import { Member } from '@/agent/cluster/gossip/member';
import { Roster } from '@/agent/cluster/gossip/roster';
import type { HashSums } from '@/agent/cluster/gossip/status-hash';

/** What comes out over everybody: each takes it over, and itself out of it. */
class Sums extends Roster {
  constructor(cards: readonly MetadataBroadcast[]) {
    super(cards[0]?.card.zone ?? '');
    for (const { card } of cards) this.countSelf(card, 1);
  }

  addTo(sums: HashSums, view: HashSums): void {
    sums.addAll(this.sums);
    view.addAll(this.view);
  }
}

/**
 * Introduces many to one another at once. To find each other by themselves costs a thousand members a
 * million messages, which is measured elsewhere.
 */
export class Circle {
  readonly cards: readonly MetadataBroadcast[];
  readonly sums: Sums;
  readonly #places: ReadonlyMap<string, number>;

  constructor(cards: readonly MetadataBroadcast[]) {
    this.cards = cards;
    this.sums = new Sums(cards);
    this.#places = new Map(cards.map(({ card }, place) => [card.id, place]));
  }

  placeOf(id: string): number {
    return this.#places.get(id) ?? -1;
  }

  /** What that one knows of the others. */
  rosterOf(id: string): Roster {
    return new CircleRoster(this, this.placeOf(id));
  }
}

/**
 * Of one in the circle. There is a `Member` only for those to whom something happened in its eyes; in the
 * place of each other is a hole. A million of them would be most of a simulated world, and of its time.
 */
class CircleRoster extends Roster {
  readonly #circle: Circle;
  /** Of this member itself, whom its own list leaves out. */
  readonly #own: number;
  #unmetCount: number;

  constructor(circle: Circle, own: number) {
    const card = circle.cards[own]?.card;
    super(card?.zone ?? '');
    this.#circle = circle;
    this.#own = own;
    this.#unmetCount = circle.cards.length - 1;
    this.present.length = this.#unmetCount;
    circle.sums.addTo(this.sums, this.view);
    if (card !== undefined) this.countSelf(card, -1);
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
    const news = this.#circle.cards[place < this.#own ? place : place + 1];
    if (news === undefined) return undefined;
    const member = new Member(news, 0);
    member.place = place;
    this.present[place] = member;
    this.members.set(member.id, member);
    this.#unmetCount -= 1;
    return member;
  }

  /** The last one takes the place that becomes free. */
  protected override removePresent(place: number): void {
    this.presentAt(this.present.length - 1);
    super.removePresent(place);
  }
}
