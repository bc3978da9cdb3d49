import { demonstrationRequest } from '@/common/admin/demonstration';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

export const demoRouter = router({
  /** Get the demo's status; null if no demo is running. */
  show: viewerProcedure.query(({ ctx }) => ctx.services.demonstration.now()),

  watch: viewerProcedure.subscription(({ ctx, signal }) =>
    ctx.services.demonstration.watch(signal),
  ),

  /** Trigger a demo event, or start or stop automatic events. */
  trigger: operatorProcedure
    .input(demonstrationRequest)
    .mutation(({ ctx, input }) => ctx.services.demonstration.trigger(input)),
});

export const demonstrationRouter = router({
  show: demoRouter.show,
  watch: demoRouter.watch,
  wish: demoRouter.trigger,
});
