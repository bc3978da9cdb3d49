import { availabilityQuery } from '@/common/monitoring/availability-report';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

export const reportRouter = router({
  /** Get the availability of monitors, roles and nodes in a calendar month. */
  availability: viewerProcedure
    .input(availabilityQuery.prefault({}))
    .query(({ ctx, input }) => ctx.services.reports.availability(input)),
});
