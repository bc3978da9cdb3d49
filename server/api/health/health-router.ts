import { router, viewerProcedure } from '@/server/platform/trpc/init';

export const healthRouter = router({
  /** Get the server's health. */
  server: viewerProcedure.query(({ ctx }) => ctx.services.health.report()),
});
