import { messageOf } from '@/common/base/errors';
import { repeat } from '@/common/base/repeat';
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
  const onError = (error: unknown) =>
    log.warn('failed to check patch runs', { reason: messageOf(error) });
  lifecycle.onStop(repeat(() => driver.look(), { clock, onError, pauseMs: POLL_INTERVAL_MS }));
  lifecycle.onExpire('patch runs', (nowMs) => expireRuns(database, nowMs));
  return createPatchService(deps);
}
