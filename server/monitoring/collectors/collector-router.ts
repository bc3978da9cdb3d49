import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

const nodeId = nodeRef;

export const collectorRouter = router({
  /** List a node's collectors with their state and facts. */
  list: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.collectors.list(input.nodeId)),

  /** Run a collector now. */
  run: operatorProcedure
    .input(z.strictObject({ nodeId, collector: machineText(64, 1) }))
    .mutation(({ ctx, input }) => ctx.services.collectors.run(input.nodeId, input.collector)),

  /** Stream changes to collector states and facts. */
  watch: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .subscription(({ ctx, input, signal }) => ctx.services.collectors.watch(input.nodeId, signal)),
});
