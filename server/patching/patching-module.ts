import { Job } from '@/common/base/job';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { createHostClient, type HostClientDeps } from './host-client';
import { patchData } from './patch-data';
import { PatchDriver, type PatchDriverDeps } from './patch-driver';
import { createPatchService, type PatchService } from './patch-service';
import { expireRuns } from './patch-store';
import { type Silences, turnMaintenance } from './turn-maintenance';

export interface PatchingModuleDeps
  extends HostClientDeps,
    Omit<PatchDriverDeps, 'data' | 'hosts' | 'maintenance' | 'claim'> {
  readonly silences: Silences;
  readonly claims: Claims;
  readonly lifecycle: Lifecycle;
}

const POLL_INTERVAL_MS = 2_000;

/** Patch runs and agent upgrades. */
export function openPatchingModule(given: PatchingModuleDeps): PatchService {
  const { database, clock, log, lifecycle } = given;
  const deps = {
    ...given,
    data: patchData,
    hosts: createHostClient(given),
    maintenance: turnMaintenance(given.silences, clock),
    claim: given.claims.claim('patches'),
  };
  const driver = new PatchDriver(deps);
  const onError = (reason: string) => log.warn('failed to check patch runs', { reason });
  const job = new Job({
    clock,
    pauseMs: POLL_INTERVAL_MS,
    run: () => driver.look(),
    onError,
  }).start();
  lifecycle.onStop(() => job.stop());
  lifecycle.onExpire('patch runs', (nowMs) => expireRuns(database, nowMs));
  return createPatchService(deps);
}
