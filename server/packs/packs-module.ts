import { AppError } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { ValidateDeployment } from '@/common/packs/pack-validation';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { type AgentPacksDeps, createAgentPacks } from './agent-packs';
import { RENEWED_MS } from './deployment-signer';
import { createDraftService } from './drafts/draft-service';
import { createPackEditor } from './pack-editor';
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
  const driver = new RolloutDriver(deps).start();
  // Agents can forward a freshly signed deployment for hours during a server outage.
  const renewal = new Job({
    clock: deps.clock,
    pauseMs: RENEWED_MS,
    run: async () => deps.bus.deliver({ kind: 'packs', scope: GLOBAL_SCOPE }),
  }).start();
  deps.lifecycle.onStop(() => Promise.all([renewal.stop(), driver.stop()]));
  return {
    services: {
      revisions: createRevisionService(deps),
      rollouts: createRolloutService(deps),
      packSecrets: createPackSecretService(deps),
      packDrafts: createDraftService(deps),
      packEditor: createPackEditor(deps),
    },
    agents: createAgentPacks(deps),
  };
}
