import { inventoryQuery } from '@/common/fleet/inventory';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

export const inventoryRouter = router({
  /** List packages, pending updates or listening ports, with the nodes that have them. */
  list: viewerProcedure
    .input(inventoryQuery)
    .query(({ ctx, input }) => ctx.services.inventory.list(input)),
});
