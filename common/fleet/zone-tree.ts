/** A zone and its parent. */
export interface ZonePlace {
  readonly name: string;
  /** Null for a top-level zone. */
  readonly parent: string | null;
}

/** The relation between two zones. `above` is nearer the root. */
export type ZoneRelation = 'same' | 'above' | 'below' | 'strange';

/**
 * The zone hierarchy. A zone sees all members of its descendants, only the relays of its ancestors,
 * and no other zones.
 */
export class ZoneTree {
  readonly #parents: ReadonlyMap<string, string | null>;
  readonly #children = new Map<string, string[]>();

  /** Tolerates invalid input: missing parents are ignored and cycles are cut. */
  constructor(places: readonly ZonePlace[]) {
    this.#parents = new Map(places.map(({ name, parent }) => [name, parent]));
    for (const { name, parent } of [...places].sort(byName)) {
      if (parent === null || !this.#parents.has(parent)) continue;
      this.#children.set(parent, [...(this.#children.get(parent) ?? []), name]);
    }
  }

  has(zone: string): boolean {
    return this.#parents.has(zone);
  }

  /** The parent zone; null for a root. */
  parentOf(zone: string): string | null {
    const parent = this.#parents.get(zone) ?? null;
    return parent !== null && this.#parents.has(parent) ? parent : null;
  }

  /** Child zones, sorted by name. */
  childrenOf(zone: string): readonly string[] {
    return this.#children.get(zone) ?? [];
  }

  /** The ancestors, nearest first. */
  above(zone: string): readonly string[] {
    const found = new Set([zone]);
    for (let next = this.parentOf(zone); next !== null && !found.has(next);) {
      found.add(next);
      next = this.parentOf(next);
    }
    return [...found].slice(1);
  }

  /** The descendants, nearest first. */
  below(zone: string): readonly string[] {
    const found = new Set([zone]);
    for (const each of found) for (const child of this.childrenOf(each)) found.add(child);
    return [...found].slice(1);
  }

  /** The relation of `zone` to `viewer`. */
  relation(viewer: string, zone: string): ZoneRelation {
    if (viewer === zone) return 'same';
    if (this.above(viewer).includes(zone)) return 'above';
    return this.above(zone).includes(viewer) ? 'below' : 'strange';
  }

  /** Whether a member is visible from `viewer`. */
  sees(viewer: string, member: { readonly zone: string; readonly isRelay: boolean }): boolean {
    const relation = this.relation(viewer, member.zone);
    return relation === 'above' ? member.isRelay : relation !== 'strange';
  }

  /** The zones visible from `viewer`. */
  seenFrom(viewer: string): readonly ZonePlace[] {
    const seen = [...this.above(viewer), viewer, ...this.below(viewer)];
    return seen.map((name) => ({ name, parent: this.parentOf(name) }));
  }
}

function byName(one: ZonePlace, other: ZonePlace): number {
  if (one.name === other.name) return 0;
  return one.name < other.name ? -1 : 1;
}
