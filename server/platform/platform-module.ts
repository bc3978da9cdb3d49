import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import { openAuditService } from './audit/audit-service';
import { Claims } from './jobs/claims';
import { Lifecycle } from './jobs/lifecycle';
import { createBus } from './live/bus';
import { shareBus } from './live/shared-bus';
import { createTimelineService } from './timeline/timeline-service';
import {
  createTimelineStore,
  ENTRIES_RETENTION_MS,
  expireEntries,
} from './timeline/timeline-store';

interface PlatformModuleDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  /** The server's data directory. */
  readonly directory: string;
}

/** The infrastructure of all other topics. It opens first and stops last. */
export async function openPlatformModule(deps: PlatformModuleDeps) {
  const { database, clock, log } = deps;
  const lifecycle = new Lifecycle();
  const bus = createBus();
  const entries = createTimelineStore(database);
  const sharedBus = await shareBus({ bus, database, entries, log: log.part('live') });
  const claims = new Claims({ database, clock, log: log.part('jobs') });
  const audit = await openAuditService({ ...deps, log: log.part('audit') });
  const timeline = createTimelineService({ database, entries, bus, clock });
  lifecycle.onExpire('timeline', (nowMs) => expireEntries(database, nowMs - ENTRIES_RETENTION_MS));
  lifecycle.onStop(async () => {
    await claims.stop();
    sharedBus.stop();
    await audit.close();
  });
  return { lifecycle, bus, entries, claims, audit, timeline };
}
