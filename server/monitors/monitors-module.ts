import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { DeployedMonitors } from './deployed-monitors';
import { expireMonitors } from './expire-monitors';
import { MonitorJob, type MonitorJobDeps } from './monitor-job';
import { MonitorSecrets, type MonitorSecretsDeps } from './monitor-secrets';
import {
  createMonitorService,
  type MonitorService,
  type MonitorServiceDeps,
} from './monitor-service';
import type { ProbingDeps } from './node-selector';
import {
  createParentService,
  type ParentService,
  type ParentServiceDeps,
} from './parents/parent-service';
import { Prober } from './prober';
import { ReachabilityJob } from './services/reachability-job';
import {
  createReachabilityService,
  type ReachabilityService,
} from './services/reachability-service';

type MonitorsModuleDeps = Omit<
  MonitorJobDeps & MonitorSecretsDeps & MonitorServiceDeps & ParentServiceDeps & ProbingDeps,
  'claim' | 'deployed' | 'prober' | 'probe' | 'monitors' | 'monitorSecrets' | 'wake'
> & { readonly claims: Claims; readonly lifecycle: Lifecycle };

export interface MonitorServices {
  readonly monitors: MonitorService;
  readonly parents: ParentService;
  readonly reachability: ReachabilityService;
}

/** Monitors, heartbeats, parents and the probes of services. */
export function openMonitorsModule(given: MonitorsModuleDeps): {
  services: MonitorServices;
} {
  const parts = {
    ...given,
    deployed: new DeployedMonitors(given.database),
    monitorSecrets: new MonitorSecrets(given),
    prober: new Prober(given),
  };
  const claim = given.claims.claim('monitors');
  const job = new MonitorJob({
    ...parts,
    claim,
    probe: async (name, definition) =>
      parts.prober.run(
        await parts.monitorSecrets.withEncoding(name, definition),
        await parts.monitorSecrets.resolve({ name, definition }),
        name,
      ),
  });
  job.start();
  given.lifecycle.onStop(() => job.stop());
  const services = new ReachabilityJob({ ...parts, claim });
  services.start();
  given.lifecycle.onStop(() => services.stop());
  given.lifecycle.onExpire('removed monitors', (nowMs) => expireMonitors(parts, nowMs));
  const deps = { ...parts, wake: (name?: string) => job.refresh(name) };
  const monitors = createMonitorService(deps);
  return {
    services: {
      monitors,
      parents: createParentService({ ...deps, monitors }),
      reachability: createReachabilityService(given),
    },
  };
}
