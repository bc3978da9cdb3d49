import type { Database } from '@/server/db/database';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { CHECK_EVENTS_RETENTION_MS, expireCheckEvents } from './check-event-store';
import { createCheckService } from './check-service';

type CheckModuleDeps = Parameters<typeof createCheckService>[0] & {
  readonly database: Database;
  readonly lifecycle: Lifecycle;
};

export function openCheckModule(deps: CheckModuleDeps) {
  const { database, lifecycle } = deps;
  lifecycle.onExpire('check events', (nowMs) =>
    expireCheckEvents(database, nowMs - CHECK_EVENTS_RETENTION_MS),
  );
  return createCheckService(deps);
}
