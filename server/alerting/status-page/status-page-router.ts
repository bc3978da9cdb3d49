import { statusPageSettings } from '@/common/monitoring/status-page';
import { adminProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

export const statusPageRouter = router({
  /** Get the settings of the public status page. */
  settings: viewerProcedure.query(({ ctx }) => ctx.services.statusPage.settings()),

  /** Enable or disable the public status page, and choose what it shows. */
  save: adminProcedure
    .input(statusPageSettings)
    .mutation(({ ctx, input }) => ctx.services.statusPage.save(input, ctx.actor)),
});
