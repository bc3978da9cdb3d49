import { z } from 'zod';
import { adminProcedure, router } from '../trpc/init';

export const backupRouter = router({
  /** List backups with their test restore results, newest first. */
  list: adminProcedure.query(({ ctx }) => ctx.services.backups.list()),

  /** Get the backup status. */
  state: adminProcedure.query(({ ctx }) => ctx.services.backups.state()),

  /** Wait until the running backup and its test restore have finished. */
  settled: adminProcedure.query(async ({ ctx }) => {
    await ctx.services.backups.settled();
    return ctx.services.backups.list();
  }),

  /** Create a backup. A test restore follows; `list` shows its result. */
  create: adminProcedure
    .input(z.strictObject({ withKeys: z.boolean().default(true) }).optional())
    .mutation(({ ctx, input }) =>
      ctx.services.backups.create(ctx.actor, {
        kind: 'manual',
        withKeys: input?.withKeys ?? true,
      }),
    ),
});
