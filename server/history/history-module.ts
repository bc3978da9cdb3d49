import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { createHistoryService } from './history-service';
import { expireProcesses } from './process-store';
import { type SnapshotRecorderDeps, startSnapshotRecorder } from './snapshot-recorder';
import { expireSnapshots } from './snapshot-store';

interface HistoryModuleDeps extends Omit<SnapshotRecorderDeps, 'claim'> {
  readonly claims: Claims;
  readonly lifecycle: Lifecycle;
}

/** Records and serves the history of nodes. */
export function openHistoryModule(deps: HistoryModuleDeps) {
  const { database, claims, lifecycle } = deps;
  const recorder = startSnapshotRecorder({ ...deps, claim: claims.claim('past') });
  lifecycle.onStop(() => recorder.stop());
  lifecycle.onExpire('snapshots', (nowMs) => expireSnapshots(database, nowMs));
  lifecycle.onExpire('processes', (nowMs) => expireProcesses(database, nowMs));
  return createHistoryService(deps);
}
