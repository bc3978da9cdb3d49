import type { MemberState } from '@/common/fleet/member';
import type { SimCluster } from './sim-cluster';
import type { SimMember } from './sim-member';
import type { SimZones } from './sim-zones';
import { type Standing, standingOf } from './standing';

/** An invariant on a zone member's view of another member, with its description. */
interface ZoneRule {
  readonly sentence: string;
  /** @param state `undefined` where the observer does not know of it */
  isBroken(relation: Relation, state: MemberState | undefined): boolean;
}

interface Relation {
  readonly is: 'up' | 'gone';
  readonly isSeen: boolean;
  readonly isSameZone: boolean;
}

export const ZONE_RULES: readonly ZoneRule[] = [
  {
    sentence: 'a zone sees all who are up in it and below it, and the relays above it',
    isBroken: ({ is, isSeen, isSameZone }, state) =>
      is === 'up' && isSeen && state !== 'alive' && !(isSameZone && state === 'suspect'),
  },
  {
    sentence: 'of others above, and of brothers, it sees nobody',
    isBroken: ({ is, isSeen }, state) => is === 'up' && !isSeen && isUp(state),
  },
  {
    sentence: 'whoever is gone is held for up by nobody, near or far',
    isBroken: ({ is }, state) => is === 'gone' && isUp(state),
  },
];

/** @returns a description of the view that violates a rule; `undefined` if there is none */
export function brokenBy(
  { isBroken }: ZoneRule,
  cluster: SimCluster,
  zones: SimZones,
  isTrusted: (observer: SimMember) => boolean,
): string | undefined {
  const standing = standingOf(cluster);
  for (const observer of standing.present.filter(isTrusted)) {
    for (const subject of new Set(cluster.members)) {
      const relation = relationOf(observer, subject, standing, zones);
      const state = observer.gossip?.find(subject.id)?.state;
      if (relation === undefined || !isBroken(relation, state)) continue;
      return `${nameOf(observer)} holds ${nameOf(subject)} for ${state ?? 'unknown'}`;
    }
  }
  return undefined;
}

function relationOf(
  observer: SimMember,
  subject: SimMember,
  standing: Standing,
  { tree }: SimZones,
): Relation | undefined {
  const isPresent = standing.present.includes(subject);
  const home = subject.lastZone;
  const isAbove = tree.above(observer.zone).includes(home);
  const [lower, upper] = isAbove ? [observer.zone, home] : [home, observer.zone];
  if (!isJoined(standing, tree, lower, upper)) return undefined;
  const isRelay = subject.gossip?.self.metadata.isRelay ?? false;
  const isSeen = tree.sees(observer.zone, { zone: home, isRelay });
  const isSameZone = observer.zone === home;
  if (isPresent && isSeen) return { is: 'up', isSeen, isSameZone };
  // If a whole zone is gone, no member can report that, or that a member moved out of it.
  const homes = [home, observer.gossip?.find(subject.id)?.metadata.zone ?? home];
  if (!homes.every((name) => standing.present.some(({ zone }) => zone === name))) return undefined;
  if (isPresent) return { is: 'up', isSeen, isSameZone };
  const isGone = standing.gone.has(subject.id) || standing.left.has(subject.id);
  return isGone ? { is: 'gone', isSeen, isSameZone } : undefined;
}

/** Broadcasts travel zone by zone and stop at an empty intermediate zone. */
export function isJoined(
  { present }: Standing,
  tree: SimZones['tree'],
  lower: string,
  upper: string,
): boolean {
  const above = tree.above(lower);
  const between = above.slice(0, Math.max(0, above.indexOf(upper)));
  return between.every((name) => present.some(({ zone }) => zone === name));
}

function isUp(state: MemberState | undefined): boolean {
  return state === 'alive' || state === 'suspect';
}

export function nameOf({ id, machine, zone, gossip }: SimMember): string {
  const relay = gossip?.self.metadata.isRelay ? ', a relay' : '';
  return `node-${machine.index} (${id.slice(0, 6)}, ${zone}${relay})`;
}
