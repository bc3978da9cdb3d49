import { DEFAULT_GROUP_WAIT_MS } from '@/common/alerting/alert-route';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import { listRoutes } from '@/server/alerting/route-store';
import type { Sql } from '@/server/db/database';
import { monitorSubject } from './monitor-problems';

/** Time for the dispatcher to read the condition and queue the notification. */
const DISPATCH_MS = 10_000;

/** How long a reported failure must keep firing to outlast the group wait of its routes. */
export async function failureHoldMs(sql: Sql, name: string): Promise<number> {
  const failure = { ...monitorSubject(name), severity: 'critical', sinceMs: 0, text: '' } as const;
  const routes = await listRoutes(sql);
  let waitMs = routes.length === 0 ? DEFAULT_GROUP_WAIT_MS : 0;
  for (const { route } of routes) {
    if (!compileMatcher(route.matcher)(failure, 'critical')) continue;
    waitMs = Math.max(waitMs, route.gatherMs);
    if (!route.goesOn && !route.hours) break;
  }
  return waitMs + DISPATCH_MS;
}
