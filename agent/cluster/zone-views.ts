import type { MemberView } from '@/common/fleet/member';
import { type ZonePlace, type ZoneRelation, ZoneTree } from '@/common/fleet/zone-tree';
import type { ZoneView } from './cluster-api';
import type { KeyFiles } from './wire';

export interface ZoneSources {
  readonly own: string;
  readonly places: readonly ZonePlace[];
  readonly members: readonly MemberView[];
  readonly keys: Pick<KeyFiles, 'zones'>;
}

const RELATIONS: Record<ZoneRelation, ZoneView['relation']> = {
  same: 'own',
  above: 'upper',
  below: 'lower',
  strange: 'other',
};

/** All zones known from the configuration, members and keys. */
export function zoneViews({ own, places, members, keys }: ZoneSources): readonly ZoneView[] {
  const tree = new ZoneTree(places);
  const withKey = new Set(keys.zones());
  const zoneNames = places.map(({ name }) => name);
  const names = new Set([
    own,
    ...zoneNames,
    ...withKey,
    ...members.map(({ metadata }) => metadata.zone),
  ]);
  return [...names].sort().map((name) => ({
    name,
    subZones: tree.childrenOf(name),
    relation: RELATIONS[tree.relation(own, name)],
    hasKey: withKey.has(name),
    members: members.filter(({ metadata, state }) => metadata.zone === name && state === 'alive')
      .length,
  }));
}
