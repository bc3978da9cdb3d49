import { searchQuery } from '@/common/admin/search';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

export const searchRouter = router({
  /** Search nodes, checks, monitors, rules, open alerts and other resources by name. */
  find: viewerProcedure
    .input(searchQuery)
    .query(({ ctx, input }) => ctx.services.search.find(input)),
});
