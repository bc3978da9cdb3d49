import { join } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import type { AgentConfig } from '@/agent/config/config';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { CheckCounts } from '@/common/base/check-counts';
import { CHECK_STATES } from '@/common/base/check-state';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { NotifierState } from '@/common/fleet/member';
import type { AnnouncedService } from '@/common/fleet/service-members';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { RoleDescriptor } from '@/common/monitoring/role';
import { Cluster, type GossipSeams } from './cluster';

export interface CreateClusterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly host: Pick<Host, 'hostname'>;
  readonly config: AgentConfig;
  readonly version: string;
  readonly gossip: GossipSeams;
}

type CheckSummary = Pick<CheckReport, 'applies' | 'state'>;

/** Sources of this agent's member metadata, read on demand. */
export interface MetadataSources {
  name(): string;
  readonly groups: { all(): readonly string[] };
  readonly bus: AgentEvents;
  checks(): readonly CheckSummary[];
  roles(): readonly RoleDescriptor[];
  /** The defined and the detected roles. */
  services(): readonly RoleDescriptor[];
  teller(): NotifierState;
  /** Directly, not through a relay. */
  reachesServer(): boolean;
}

/** The gossip directory within the agent's data directory. */
export function gossipDirectory(dataDirectory: string): string {
  return join(dataDirectory, 'gossip');
}

/** Creates the gossip component, which follows changes in its metadata sources. */
export function createCluster(deps: CreateClusterDeps, sources: MetadataSources): Cluster {
  const { clock, random, log, host, config, version, gossip } = deps;
  const cluster = new Cluster({
    ...gossip,
    clock,
    random,
    log: log.part('cluster'),
    choice: config.gossip,
    zone: config.zone,
    directory: gossipDirectory(config.dataDirectory),
    own: () => ({
      name: sources.name(),
      hostname: host.hostname,
      groups: sources.groups.all(),
      roles: sources.roles().map(({ id }) => id),
      services: sources.services().map(announcementOf),
      checks: countsOf(sources.checks()),
      teller: sources.teller(),
      reachesServer: sources.reachesServer(),
      agentVersion: version,
    }),
  });
  sources.bus.on('groupChanged', () => cluster.factsChanged());
  sources.bus.on('checkChanged', () => cluster.factsChanged());
  sources.bus.on('documentChanged', (kind) => {
    if (kind === 'role') cluster.factsChanged();
  });
  return cluster;
}

function announcementOf({ id, name, health, endpoints }: RoleDescriptor): AnnouncedService {
  return { id, ...(name !== undefined && { name }), health, ...(endpoints && { endpoints }) };
}

/** Counts only the checks that apply to this node. */
function countsOf(checks: readonly CheckSummary[]): CheckCounts {
  const counts = Object.fromEntries(CHECK_STATES.map((state) => [state, 0]));
  for (const { applies, state } of checks) if (applies) counts[state] = (counts[state] ?? 0) + 1;
  return counts as CheckCounts;
}
