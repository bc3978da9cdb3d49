import type { MemberMetadata } from '@/common/fleet/member';
import { type ZonePlace, ZoneTree } from '@/common/fleet/zone-tree';

/** How far this member sees: all of its own zone and of those below, and the relays of those above. */
export class ZoneVisibility {
  readonly zone: string;
  #tree: ZoneTree;

  constructor(zone: string, places: readonly ZonePlace[]) {
    this.zone = zone;
    this.#tree = new ZoneTree(places);
  }

  /** Zones stand otherwise in one another. */
  setPlaces(places: readonly ZonePlace[]): void {
    this.#tree = new ZoneTree(places);
  }

  sees(card: MemberMetadata): boolean {
    return this.#tree.sees(this.zone, card);
  }

  /** The zone above, if there is one, and those directly below. */
  get neighbours(): readonly string[] {
    return this.above === null ? this.below : [this.above, ...this.below];
  }

  /** Those that stand directly in this one. */
  get below(): readonly string[] {
    return this.#tree.childrenOf(this.zone);
  }

  get above(): string | null {
    return this.#tree.parentOf(this.zone);
  }

  isNeighbour(zone: string): boolean {
    return this.neighbours.includes(zone);
  }

  /** Whose key seals what is said between this zone and that one: the lower has no other. */
  keyZoneOf(neighbour: string): string {
    return neighbour === this.above ? this.zone : neighbour;
  }

  /** Whether both this zone and that one may know of a member. */
  isShared(neighbour: string, card: MemberMetadata): boolean {
    return this.#tree.sees(this.keyZoneOf(neighbour), card);
  }

  /** Whether a zone is that child zone or one of its descendants. */
  isWithin(neighbour: string, zone: string): boolean {
    const relation = this.#tree.relation(neighbour, zone);
    return relation === 'same' || relation === 'below';
  }

  /** The neighbour that leads to a zone; undefined for this zone and its siblings. */
  wayTo(zone: string): string | undefined {
    if (this.#tree.relation(this.zone, zone) === 'above') return this.above ?? undefined;
    return this.below.find((each) => this.isWithin(each, zone));
  }

  /**
   * Of two neighbours one knows better of each member: the lower of its own zone and those below, the
   * upper of all others.
   */
  isOurs(neighbour: string, zone: string): boolean {
    const isLower = neighbour === this.above;
    return this.isWithin(isLower ? this.zone : neighbour, zone) === isLower;
  }
}
