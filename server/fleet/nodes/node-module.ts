import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { expireNodeEvents, NODE_EVENTS_RETENTION_MS } from './node-event-store';
import { createNodeService, type NodeServiceDeps } from './node-service';
import { deleteUnusedSets } from './shared-document-store';
import { type StalenessWatchDeps, startStalenessWatch } from './staleness-watch';

type NodeModuleDeps = NodeServiceDeps &
  Omit<StalenessWatchDeps, 'claim'> & { readonly claims: Claims; readonly lifecycle: Lifecycle };

/** Serves nodes and detects stale ones. */
export function openNodeModule(deps: NodeModuleDeps) {
  const { database, claims, lifecycle } = deps;
  const watch = startStalenessWatch({ ...deps, claim: claims.claim('silence') });
  lifecycle.onStop(() => watch.stop());
  lifecycle.onExpire('node events', (nowMs) =>
    expireNodeEvents(database, nowMs - NODE_EVENTS_RETENTION_MS),
  );
  lifecycle.onExpire('document sets', () => deleteUnusedSets(database));
  return createNodeService(deps);
}
