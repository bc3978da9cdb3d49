import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { ClusterNode } from '@/common/fleet/membership-view';
import type { ZoneRow } from '@/common/fleet/zone';

/** Zones whose nodes have peers, even with keys of their own, then those whose switch is on. */
export function zonesWithGossip(
  zones: readonly Pick<ZoneRow, 'name' | 'hasGossip'>[],
  nodes: readonly Pick<ClusterNode, 'zone' | 'members'>[],
): string[] {
  return [
    ...new Set([
      ...nodes.flatMap(({ zone, members }) => (members > 1 ? zone || DEFAULT_ZONE : [])),
      ...zones.flatMap(({ name, hasGossip }) => (hasGossip ? name : [])),
    ]),
  ];
}

/** Zones whose switch is on, or in which a host's own configuration enables Raft. */
export function zonesWithRaft(
  zones: readonly Pick<ZoneRow, 'name' | 'hasRaft' | 'switches'>[],
): string[] {
  return zones.flatMap(({ name, hasRaft, switches: { raft } }) => {
    const isOnHosts =
      raft.running > 0 || raft.exceptions.some(({ reason }) => reason === 'host-on');
    return hasRaft || isOnHosts ? name : [];
  });
}
