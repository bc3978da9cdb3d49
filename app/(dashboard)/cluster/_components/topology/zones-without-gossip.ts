import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { ClusterNode } from '@/common/fleet/membership-view';
import type { ZoneRow } from '@/common/fleet/zone';

/** Zones with nodes whose switch is off, unless those nodes gossip with keys of their own. */
export function zonesWithoutGossip(
  zones: readonly Pick<ZoneRow, 'name' | 'hasGossip'>[],
  nodes: readonly Pick<ClusterNode, 'zone' | 'members' | 'gone'>[],
): string[] {
  return zones.flatMap(({ name, hasGossip }) => {
    const own = nodes.filter(({ zone }) => (zone || DEFAULT_ZONE) === name);
    const hasPeers = own.some(({ members, gone }) => members - gone > 1);
    return hasGossip || own.length === 0 || hasPeers ? [] : [name];
  });
}
