import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { ValidateDeployment } from '@/common/packs/pack-validation';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { type AgentPacksDeps, createAgentPacks } from './agent-packs';
import { createPackEditor } from './pack-editor';
import { renewDeployments } from './renew-deployments';
import { createRevisionService, type RevisionServiceDeps } from './revision-service';
import { RolloutDriver } from './rollouts/rollout-driver';
import { createRolloutService } from './rollouts/rollout-service';
import { encryptRevisions } from './secrets/encrypt-revisions';
import { createPackSecretService } from './secrets/secret-service';
import { shippedPacks } from './shipped-packs';
import { ValidationThread } from './validation/validation-thread';

export type PacksModuleDeps = AgentPacksDeps &
  Omit<RevisionServiceDeps, 'shipped' | 'validateDeployment'> & {
    readonly log: Log;
    readonly lifecycle: Lifecycle;
    readonly validateDeployment?: ValidateDeployment | undefined;
  };

/** Editing, rollout and distribution of server-managed packs. */
export async function openPacksModule(given: PacksModuleDeps) {
  const thread = new ValidationThread(given.clock);
  given.lifecycle.onStop(() => thread.stop());
  const validateDeployment: ValidateDeployment =
    given.validateDeployment ?? ((files) => thread.validate(files));
  const deps = { ...given, shipped: shippedPacks, validateDeployment };
  await encryptRevisions(deps.database, deps).catch((error: unknown) => {
    // A missing key must not stop monitoring. The next start tries again.
    if (!AppError.is(error)) throw error;
    deps.log.error('failed to encrypt the secrets in pack revisions', { reason: error.message });
  });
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
      packSecrets: createPackSecretService(deps),
      packEditor: createPackEditor(deps),
    },
    agents: createAgentPacks(deps),
  };
}
