import { Job } from '@/common/base/job';
import type { Database } from '@/server/db/database';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { ClientSampler, type ClientSamplerDeps, SAMPLER_PAUSE_MS } from './client-sampler';
import { createRoleService } from './role-service';
import { createRoleStore } from './role-store';
import { expireServiceClients } from './service-client-store';

interface RoleModuleDeps extends ClientSamplerDeps {
  readonly database: Database;
  readonly claims: Claims;
  readonly lifecycle: Lifecycle;
}

/** Serves roles and finds their clients. */
export function openRoleModule(deps: RoleModuleDeps) {
  const { database, clock, claims, lifecycle } = deps;
  const log = deps.log.part('services');
  const sampler = new ClientSampler({ ...deps, log });
  const job = new Job({
    clock,
    pauseMs: SAMPLER_PAUSE_MS,
    claim: claims.claim('monitors'),
    run: (signal) => sampler.run(signal),
    onStandby: () => sampler.reset(),
    onError: (reason) => log.error('failed to find the clients of services', { reason }),
  }).start();
  lifecycle.onStop(() => job.stop());
  lifecycle.onExpire('service clients', (nowMs) => expireServiceClients(database, nowMs));
  return createRoleService({ ...deps, roles: createRoleStore(database) });
}
