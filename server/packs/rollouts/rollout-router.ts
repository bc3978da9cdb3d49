import { z } from 'zod';
import { packScope } from '@/common/packs/pack-revision';
import { rolloutPlan } from '@/common/packs/rollout';
import { rolloutPolicyChange } from '@/common/packs/rollout-policy';
import {
  deploymentStatusProcedure,
  deployProcedure,
  operatorProcedure,
  provenAdminProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

const ofScope = z.strictObject({ scope: packScope });
const why = z.string().trim().min(1, 'A reason is required.').max(400);

/** Staged rollouts of pack revisions, started by `packs.push`. */
export const rolloutRouter = router({
  /** List a scope's recent rollouts, the active one first. */
  list: deploymentStatusProcedure
    .input(ofScope)
    .query(({ ctx, input }) => ctx.services.rollouts.list(input.scope)),

  /** Pause a rollout. */
  pause: deployProcedure
    .input(ofScope)
    .mutation(({ ctx, input }) => ctx.services.rollouts.pause(input.scope, ctx.actor)),

  /** Resume a paused rollout. */
  resume: deployProcedure
    .input(ofScope)
    .mutation(({ ctx, input }) => ctx.services.rollouts.resume(input.scope, ctx.actor)),

  /** Deploy a rollout to all remaining nodes now, without further waves or automatic rollback. */
  finish: deployProcedure
    .input(ofScope.extend({ revision: z.number().int().min(1).optional() }))
    .mutation(({ ctx, input }) =>
      ctx.services.rollouts.finish(input.scope, input.revision, ctx.actor),
    ),

  /** Abort a rollout and roll back to the previous revision. */
  abort: deployProcedure
    .input(ofScope.extend({ reason: why }))
    .mutation(({ ctx, input }) =>
      ctx.services.rollouts.abort(input.scope, input.reason, ctx.actor),
    ),

  /** Approve another user's revision, and its plan if given. */
  approve: operatorProcedure
    .input(ofScope.extend({ revision: z.number().int().min(1), plan: rolloutPlan.optional() }))
    .mutation(({ ctx, input: { scope, ...seen } }) =>
      ctx.services.rollouts.approve(scope, seen, ctx.actor),
    ),

  /** Change a rollout's remaining waves and timings. */
  edit: deployProcedure
    .input(ofScope.extend({ plan: rolloutPlan }))
    .mutation(({ ctx, input }) => ctx.services.rollouts.edit(input.scope, input.plan, ctx.actor)),

  /** The rollout policy: change freezes and approval. */
  policy: viewerProcedure.query(({ ctx }) => ctx.services.rollouts.policy()),

  /** Set change freezes and the approval requirement. */
  setPolicy: provenAdminProcedure
    .input(rolloutPolicyChange)
    .mutation(({ ctx, input }) => ctx.services.rollouts.savePolicy(input, ctx.actor)),
});
