import type { MemberMetadata } from '@/common/fleet/member';
import { type ZonePlace, ZoneTree } from '@/common/fleet/zone-tree';

/**
 * This member sees all members of its zone and descendant zones, and the relays of ancestor zones.
 */
export class ZoneVisibility {
  readonly zone: string;
  #tree: ZoneTree;

  constructor(zone: string, places: readonly ZonePlace[]) {
    this.zone = zone;
    this.#tree = new ZoneTree(places);
  }

  /** Updates the zone hierarchy. */
  setPlaces(places: readonly ZonePlace[]): void {
    this.#tree = new ZoneTree(places);
  }

  sees(metadata: MemberMetadata): boolean {
    return this.#tree.sees(this.zone, metadata);
  }

  /** The parent zone, if any, and the child zones. */
  get neighbours(): readonly string[] {
    return this.above === null ? this.below : [this.above, ...this.below];
  }

  /** The direct child zones. */
  get below(): readonly string[] {
    return this.#tree.childrenOf(this.zone);
  }

  get above(): string | null {
    return this.#tree.parentOf(this.zone);
  }

  isNeighbour(zone: string): boolean {
    return this.neighbours.includes(zone);
  }

  /** The zone whose key encrypts traffic with a neighbour: the child, which has no other key. */
  keyZoneOf(neighbour: string): string {
    return neighbour === this.above ? this.zone : neighbour;
  }

  /** Whether a member is visible to both this zone and the neighbour. */
  isShared(neighbour: string, metadata: MemberMetadata): boolean {
    return this.#tree.sees(this.keyZoneOf(neighbour), metadata);
  }

  /** Whether a zone is that child zone or one of its descendants. */
  isWithin(neighbour: string, zone: string): boolean {
    const relation = this.#tree.relation(neighbour, zone);
    return relation === 'same' || relation === 'below';
  }

  /** The neighbour that leads to a zone; undefined for this zone and its siblings. */
  routeTo(zone: string): string | undefined {
    if (this.#tree.relation(this.zone, zone) === 'above') return this.above ?? undefined;
    return this.below.find((each) => this.isWithin(each, zone));
  }

  /**
   * Of two neighbours, the child is authoritative for itself and its descendants, and the parent
   * for all other zones.
   */
  isOurs(neighbour: string, zone: string): boolean {
    const isLower = neighbour === this.above;
    return this.isWithin(isLower ? this.zone : neighbour, zone) === isLower;
  }
}
