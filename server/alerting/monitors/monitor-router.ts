import { z } from 'zod';
import { monitorDefinition, monitorName } from '@/common/monitoring/monitor';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

export const monitorRouter = router({
  /** List monitors with their status and uptime. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.monitors.list(ctx.actor)),

  /** Create a monitor, or update it if `replace` is set. */
  save: operatorProcedure
    .input(
      z.strictObject({
        name: monitorName,
        definition: monitorDefinition,
        replace: z.boolean().default(false),
      }),
    )
    .mutation(({ ctx, input }) => ctx.services.monitors.save(input, ctx.actor)),

  /** Delete a monitor and its history. */
  remove: operatorProcedure
    .input(z.strictObject({ name: monitorName }))
    .mutation(({ ctx, input }) => ctx.services.monitors.remove(input.name, ctx.actor)),

  /** Probe a target once, without saving anything. */
  test: operatorProcedure
    .input(z.strictObject({ definition: monitorDefinition }))
    .mutation(({ ctx, input }) => ctx.services.monitors.test(input.definition, ctx.actor)),
});
