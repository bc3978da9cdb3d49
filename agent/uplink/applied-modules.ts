import type { Cluster } from '@/agent/cluster/cluster';
import { zonesWithRaftLog } from '@/agent/cluster/raft/raft-paths';
import type { ResolvedGossipSettings } from '@/agent/config/gossip-settings';
import { clipped } from '@/common/base/text';
import type { ZoneModule } from '@/common/fleet/zone';
import {
  MODULE_ERROR_LENGTH_MAX,
  type ModuleApplied,
  type ModulesApplied,
  ZONES_MAX,
} from '@/common/protocol/zone-config';

export interface AppliedModulesSources {
  readonly dataDirectory: string;
  readonly choice: ResolvedGossipSettings;
  readonly cluster: Cluster;
  readonly modules: { applied(name: ZoneModule): ModuleApplied };
}

/**
 * What this agent reports about the parts that its zone can switch on.
 * @param keyZones the zones whose keys came from the server
 * @returns undefined if the Raft logs cannot be listed; the server then creates no cluster
 */
export function appliedModules(
  sources: AppliedModulesSources,
  keyZones: readonly string[],
): ModulesApplied | undefined {
  const { dataDirectory, cluster, modules } = sources;
  let raftZones: string[];
  try {
    raftZones = zonesWithRaftLog(dataDirectory).slice(0, ZONES_MAX);
  } catch {
    return undefined;
  }
  return {
    zone: cluster.zone,
    ...(cluster.isZoneFixed && { isZoneFixed: true }),
    gossip: limited(appliedGossip(sources, keyZones)),
    dns: limited(modules.applied('dns')),
    raft: limited(modules.applied('raft')),
    raftZones,
  };
}

function appliedGossip(
  { choice, cluster }: AppliedModulesSources,
  keyZones: readonly string[],
): ModuleApplied {
  const { state, reason } = cluster.status;
  if (!choice.isEnabled) return { state: 'off', isHostSetting: true, error: '' };
  if (state === 'off') return { state: 'starting', isHostSetting: false, error: '' };
  if (state !== 'on') return { state: 'error', isHostSetting: false, error: reason };
  const hasOwnKey = cluster.isSealed && !keyZones.includes(cluster.zone);
  return { state: cluster.isSealed ? 'running' : 'off', isHostSetting: hasOwnKey, error: '' };
}

function limited(applied: ModuleApplied): ModuleApplied {
  return { ...applied, error: clipped(applied.error, MODULE_ERROR_LENGTH_MAX) };
}
