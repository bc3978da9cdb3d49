import type { GroupChange, GroupMembership, GroupSource } from '@/common/monitoring/detection';

/** The source of a group membership. */
export interface GroupOrigin {
  readonly source: GroupSource;
  /** The detector's id; empty for others. */
  readonly detector: string;
}

/** The protocol's limit per node. */
const MEMBERSHIPS_MAX = 512;

/** The node's groups and their sources. It stays in a group while any source assigns it. */
export class GroupMemberships {
  #memberships: readonly GroupMembership[];
  #groups: readonly string[] = [];
  #names: ReadonlySet<string> = new Set();
  #staticGroups: readonly string[] = [];

  constructor(memberships: readonly GroupMembership[] = []) {
    this.#memberships = memberships;
    this.#look();
  }

  get memberships(): readonly GroupMembership[] {
    return this.#memberships;
  }

  /** Unique and sorted by name. */
  get groups(): readonly string[] {
    return this.#groups;
  }

  get names(): ReadonlySet<string> {
    return this.#names;
  }

  /** Groups assigned on the server or in the configuration. */
  get staticGroups(): readonly string[] {
    return this.#staticGroups;
  }

  /** The groups that one source assigns. */
  of(giver: GroupOrigin): readonly string[] {
    return this.#memberships.filter((each) => isOf(each, giver)).map(({ group }) => group);
  }

  /**
   * Replaces the groups of one source.
   * @returns the groups that the node joined or left as a result
   */
  assign(giver: GroupOrigin, groups: readonly string[], atMs: number): readonly GroupChange[] {
    const had = this.of(giver);
    const fresh = groups.filter((group) => !had.includes(group));
    const isSame = fresh.length === 0 && had.every((group) => groups.includes(group));
    if (isSame) return [];
    const before = this.#names;
    const kept = this.#memberships.filter(
      (each) => !isOf(each, giver) || groups.includes(each.group),
    );
    const added = [...new Set(fresh)].map((group) => ({ group, ...giver, sinceMs: atMs }));
    this.#memberships = [...kept, ...added].slice(0, MEMBERSHIPS_MAX);
    this.#look();
    const after = this.#names;
    const toChange = (change: GroupChange['change']) => (group: string) => ({
      atMs,
      change,
      group,
      ...giver,
    });
    return [
      ...[...after].filter((group) => !before.has(group)).map(toChange('added')),
      ...[...before].filter((group) => !after.has(group)).map(toChange('removed')),
    ];
  }

  /** All sources that currently assign a group. */
  origins(): readonly GroupOrigin[] {
    const byId = new Map(
      this.#memberships.map(({ source, detector }) => [
        `${source} ${detector}`,
        { source, detector },
      ]),
    );
    return [...byId.values()];
  }

  #look(): void {
    const sorted = (memberships: readonly GroupMembership[]) =>
      [...new Set(memberships.map(({ group }) => group))].sort();
    this.#groups = sorted(this.#memberships);
    this.#names = new Set(this.#groups);
    this.#staticGroups = sorted(
      this.#memberships.filter(({ source }) => source === 'given' || source === 'configured'),
    );
  }
}

function isOf(membership: GroupMembership, { source, detector }: GroupOrigin): boolean {
  return membership.source === source && membership.detector === detector;
}
