import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { Database } from '@/server/db/database';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import type { Bus } from '@/server/platform/live/bus';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { AuthoriseNodeChanges } from '../nodes/node-change';
import { createAgentZones } from './agent-zones';
import { advanceRaftCreation } from './raft-creation';
import { ZoneKeys } from './zone-keys';
import { ZoneProgress } from './zone-progress';
import { openZoneSecret } from './zone-secret';
import { createZoneService } from './zone-service';
import { addZone } from './zone-store';

export interface ZoneModuleDeps {
  readonly lifecycle: Lifecycle;
  readonly database: Database;
  readonly authoriseNodeChanges: AuthoriseNodeChanges;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  readonly ask: RequestNode;
  /** The server's data directory. */
  readonly directory: string;
}

const RAFT_CREATION_MS = 5_000;

/** Zones, their switches and their gossip keys. */
export async function openZoneModule(deps: ZoneModuleDeps) {
  const { database, clock } = deps;
  await addZone(database, { name: DEFAULT_ZONE, note: '', parent: null }, clock.wallMs());
  const keys = new ZoneKeys(openZoneSecret(deps.directory));
  const progress = new ZoneProgress({ ...deps, keys });
  const job = progress.start();
  deps.lifecycle.onStop(() => job.stop());
  const raftCreation = new Job({
    clock,
    pauseMs: RAFT_CREATION_MS,
    run: () => advanceRaftCreation(deps),
    onError: (reason) => deps.log.warn('failed to plan Raft clusters', { reason }),
  }).start();
  deps.lifecycle.onStop(() => raftCreation.stop());
  return {
    services: { zones: createZoneService({ ...deps, keys }) },
    agents: createAgentZones({ ...deps, keys, progress }),
  };
}
