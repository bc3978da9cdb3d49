import type { Log } from '@/common/base/log';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { type AgentPacksDeps, createAgentPacks } from './agent-packs';
import { createPackEditor } from './pack-editor';
import { renewDeployments } from './renew-deployments';
import { createRevisionService, type RevisionServiceDeps } from './revision-service';
import { RolloutDriver } from './rollouts/rollout-driver';
import { createRolloutService } from './rollouts/rollout-service';
import { shippedPacks } from './shipped-packs';

export type PacksModuleDeps = AgentPacksDeps &
  Omit<RevisionServiceDeps, 'shipped'> & { readonly log: Log; readonly lifecycle: Lifecycle };

/** Editing, rollout and distribution of server-managed packs. */
export function openPacksModule(given: PacksModuleDeps) {
  const deps = { ...given, shipped: shippedPacks };
  const stopDriver = new RolloutDriver(deps).start();
  const stopRenewing = renewDeployments(deps);
  deps.lifecycle.onStop(() => {
    stopRenewing();
    return stopDriver();
  });
  return {
    services: {
      revisions: createRevisionService(deps),
      rollouts: createRolloutService(deps),
      packEditor: createPackEditor(deps),
    },
    agents: createAgentPacks(deps),
  };
}
