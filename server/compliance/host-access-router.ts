import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { accessRemoval } from '@/common/compliance/access/access-removal';
import { adminProcedure, router } from '@/server/platform/trpc/init';

const ofRules = z.strictObject({ rules: machineText(200, 1) });

/** Who can log in to the hosts. */
export const hostAccessRouter = router({
  /** List the local accounts of all nodes, with their key fingerprints and sudo rights. */
  inventory: adminProcedure.query(({ ctx }) => ctx.services.hostAccess.inventory()),

  /** Get the rule files that would remove an account or keys, the nodes that they affect, and the rules that they override. */
  draftRemoval: adminProcedure
    .input(accessRemoval)
    .query(({ ctx, input }) => ctx.services.hostAccess.draft(input)),

  /**
   * Deploy rules that lock or delete an account and revoke keys on all Linux nodes. Requires the
   * `enforce` permission. Fails if a node that is not in `acceptLockout` may lose its last administrator.
   * A deleted account cannot be restored.
   */
  remove: adminProcedure
    .input(
      accessRemoval.extend({
        reason: z.string().trim().min(1, 'Enter a reason for the revision history.').max(500),
        acceptLockout: z.array(nodeRef).max(100_000).default([]),
      }),
    )
    .mutation(({ ctx, input }) => ctx.services.hostAccess.remove(input, ctx.actor)),

  /** List the deployed removals with the number of nodes that have confirmed each. */
  removals: adminProcedure.query(({ ctx }) => ctx.services.hostAccess.removals()),

  /** Get each node's result for a removal. */
  removal: adminProcedure
    .input(ofRules)
    .query(({ ctx, input }) => ctx.services.hostAccess.removal(input.rules)),

  /** List the rules that a removal overrides, and that restore the access if it ends. */
  draftEndRemoval: adminProcedure
    .input(ofRules)
    .query(({ ctx, input }) => ctx.services.hostAccess.draftEnd(input.rules)),

  /** Delete a removal's rule file. Other rules that declare the account or key then restore it. */
  endRemoval: adminProcedure
    .input(ofRules)
    .mutation(({ ctx, input }) => ctx.services.hostAccess.endRemoval(input.rules, ctx.actor)),
});
