import type { Clock } from '@/common/base/clock';
import { RAFT_VOTERS_MIN } from '@/common/fleet/raft-status';
import type { RaftClusterState } from '@/common/fleet/zone';
import type { Database } from '@/server/db/database';
import type { Bus } from '@/server/platform/live/bus';
import { isRunning } from './switch-status';
import { listZoneAgents, type ZoneAgent } from './zone-agent-queries';
import { listZones, lockZones, type StoredZone, saveRaftCreation } from './zone-store';

export interface RaftCreationDeps {
  readonly database: Database;
  readonly bus: Bus;
  readonly clock: Clock;
}

export interface RaftPlan {
  readonly state: RaftClusterState;
  /** Empty unless the state is `creating`. */
  readonly founders: readonly string[];
}

/**
 * Decides whether a zone gets a new Raft cluster. Agents cannot, because they do not see a cluster
 * that is offline or beyond a partition. So every node of the zone must report that it has no log.
 * @param agents those of all zones, oldest first, because one that has moved keeps its log
 */
export function planRaft(zone: StoredZone, agents: readonly ZoneAgent[]): RaftPlan {
  const without = (state: RaftClusterState): RaftPlan => ({ state, founders: [] });
  if (!zone.hasRaft) return without('off');
  const holders = agents.filter(({ applied }) => applied?.raftZones.includes(zone.name));
  if (holders.some(({ applied }) => applied?.zone === zone.name)) return without('created');
  if (zone.isRaftCreated || holders.length > 0) return without('lost');
  const own = agents.filter((agent) => agent.zone === zone.name);
  if (!own.every(hasApplied)) return without('awaiting-nodes');
  const eligible = own
    .filter((agent) => isRunning(agent, 'raft') && isRunning(agent, 'gossip'))
    .map(({ id }) => id);
  if (eligible.length < RAFT_VOTERS_MIN) return without('too-few-nodes');
  // The earlier choice is kept, because that bootstrap may be in progress.
  const founders = new Set([
    ...zone.raftFounders.filter((id) => eligible.includes(id)),
    ...eligible,
  ]);
  return { state: 'creating', founders: [...founders].slice(0, RAFT_VOTERS_MIN) };
}

function hasApplied({ isLive, isTooOld, applied }: ZoneAgent): boolean {
  if (!isLive || isTooOld || applied === null) return false;
  const { state, isHostSetting } = applied.raft;
  return state === 'off' ? isHostSetting : state !== 'starting';
}

/** Stores the plan of each zone that has no cluster yet. Any server may do so, under the lock. */
export async function advanceRaftCreation({
  database,
  bus,
  clock,
}: RaftCreationDeps): Promise<void> {
  const isDue = ({ hasRaft, isRaftCreated }: StoredZone): boolean => hasRaft && !isRaftCreated;
  if (!(await listZones(database)).some(isDue)) return;
  const notified = await database.transaction(async (sql) => {
    await lockZones(sql);
    const agents = await listZoneAgents(sql, clock.wallMs());
    const creators = new Set<string>();
    for (const zone of (await listZones(sql)).filter(isDue)) {
      const { state, founders } = planRaft(zone, agents);
      const isRaftCreated = state === 'created' || state === 'lost';
      if (!isRaftCreated && founders.join() === zone.raftFounders.join()) continue;
      await saveRaftCreation(sql, { ...zone, isRaftCreated, raftFounders: founders });
      for (const id of [...zone.raftFounders.slice(0, 1), ...founders.slice(0, 1)])
        creators.add(id);
    }
    return creators;
  });
  for (const nodeId of notified) bus.publish({ kind: 'zones', nodeId });
}
