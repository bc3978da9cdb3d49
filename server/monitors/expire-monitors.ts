import { monitorNameOf } from '@/common/monitoring/monitor-path';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Database } from '@/server/db/database';
import { findRecentPaths } from '@/server/packs/revision-store';
import { revisionFor } from '@/server/packs/rollouts/rollout-store';
import type { DeployedMonitors } from './deployed-monitors';
import type { MonitorSecrets } from './monitor-secrets';
import {
  deleteRemovedMonitors,
  findRemovedMonitors,
  REMOVED_RETENTION_MS,
} from './removed-monitor-store';

interface ExpiryDeps {
  readonly database: Database;
  readonly deployed: DeployedMonitors;
  readonly monitorSecrets: MonitorSecrets;
}

/** Deletes removed monitors and unused secrets once a rollback no longer has to restore them. */
export async function expireMonitors(
  { database, deployed, monitorSecrets }: ExpiryDeps,
  nowMs: number,
): Promise<void> {
  const beforeMs = nowMs - REMOVED_RETENTION_MS;
  await deleteRemovedMonitors(database, beforeMs);
  const monitors = await deployed.list();
  const { revision } = await revisionFor(database, GLOBAL_SCOPE, '');
  const paths = await findRecentPaths(database, GLOBAL_SCOPE, { sinceMs: beforeMs, revision });
  const recent = new Set([
    ...paths.flatMap((path) => monitorNameOf(path) ?? []),
    ...(await findRemovedMonitors(database)).map(({ name }) => name),
  ]);
  await monitorSecrets.deleteUnused({ monitors, except: recent, beforeMs });
}
