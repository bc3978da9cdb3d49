import { z } from 'zod';
import { adminProcedure, router } from '@/server/platform/trpc/init';
import { configSource } from './config-file';

export const provisioningRouter = router({
  /** Export channels, routes, recurring silences and the status page as YAML, without secrets. */
  export: adminProcedure.query(({ ctx }) => ctx.services.provisioning.export()),

  /** Apply configuration files in one transaction, and list the changes. Deleted or replaced secrets cannot be restored. */
  applyFiles: adminProcedure
    .input(
      z.strictObject({
        files: z.array(configSource).min(1).max(500),
        dryRun: z.boolean().default(false),
        prune: z.boolean().default(false).describe('Delete what the given sections do not list.'),
      }),
    )
    .mutation(async ({ ctx, input }) => {
      const result = await ctx.services.provisioning.apply(input, ctx.actor);
      ctx.services.statusPage.clearCache();
      return result;
    }),
});
