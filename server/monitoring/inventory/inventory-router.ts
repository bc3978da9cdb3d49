import { inventoryQuery } from '@/common/fleet/inventory';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

export const inventoryRouter = router({
  /** List packages, pending updates, listening ports or certificates, with the nodes that have them. For packages, `query` can compare versions, as in `openssl < 3.0.15`; check `problem` and `gaps` before you trust an empty result. */
  list: viewerProcedure
    .input(inventoryQuery)
    .query(({ ctx, input }) => ctx.services.inventory.list(input)),
});
