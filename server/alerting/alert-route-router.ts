import { z } from 'zod';
import { alertingId } from '@/common/alerting/channel';
import { overrideEdit, weekRequest } from '@/common/alerting/route-view';
import {
  adminProcedure,
  operatorProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';
import { matcherInput, routeInput, routePreviewInput } from './input-aliases';

export const routeRouter = router({
  /** Routes in evaluation order. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.routes.list()),

  /** Show for each route whether it is active or shadowed, and who is on call. */
  status: viewerProcedure.query(({ ctx }) => ctx.services.routes.status()),

  /** Show who would be notified of an alert on each of seven days. */
  week: viewerProcedure
    .input(weekRequest)
    .query(({ ctx, input }) => ctx.services.routes.week(input)),

  /** Show the warnings and matching problems of a route, without saving it. */
  check: viewerProcedure
    .input(routeInput)
    .query(({ ctx, input }) => ctx.services.routes.check(input)),

  /** Put another channel on call for a period. */
  addOverride: operatorProcedure
    .input(overrideEdit)
    .mutation(({ ctx, input }) => ctx.services.routes.addOverride(input, ctx.actor)),

  /** Remove an override from a rota. */
  removeOverride: operatorProcedure
    .input(overrideEdit)
    .mutation(({ ctx, input }) => ctx.services.routes.removeOverride(input, ctx.actor)),

  /** Create or update a route. */
  save: adminProcedure
    .input(routeInput)
    .mutation(({ ctx, input }) => ctx.services.routes.save(input, ctx.actor)),

  /** Delete a route. This cannot be undone. */
  remove: adminProcedure
    .input(z.strictObject({ id: alertingId }))
    .mutation(({ ctx, input }) => ctx.services.routes.remove(input.id, ctx.actor)),

  /** Set the evaluation order of all routes. */
  order: adminProcedure
    .input(z.strictObject({ ids: z.array(alertingId).max(200) }))
    .mutation(({ ctx, input }) => ctx.services.routes.order(input.ids, ctx.actor)),

  /** Show which channels would be notified of an alert, and when. */
  preview: viewerProcedure
    .input(routePreviewInput)
    .query(({ ctx, input }) => ctx.services.routes.preview(input)),

  /** List what a matcher names, but the fleet does not have. */
  unmatched: viewerProcedure
    .input(z.strictObject({ matcher: matcherInput }))
    .query(({ ctx, input }) => ctx.services.routes.unmatched(input.matcher)),
});
