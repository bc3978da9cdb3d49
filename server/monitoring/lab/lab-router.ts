import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

const nodeId = nodeRef;
const pack = machineText(64).default('');

export const labRouter = router({
  /**
   * Evaluate an expression on a node. It cannot read files, the environment or the network, so
   * viewers may use it.
   */
  evaluate: viewerProcedure
    .input(z.strictObject({ nodeId, expression: machineText(4_096, 1), pack }))
    .mutation(({ ctx, input }) => ctx.services.lab.evaluate(input, ctx.user.id)),

  /** List the functions that a node's packs add. */
  functions: viewerProcedure
    .input(z.strictObject({ nodeId }))
    .query(({ ctx, input }) => ctx.services.lab.functions(input.nodeId)),

  /** Complete a reference path. */
  complete: viewerProcedure
    .input(z.strictObject({ nodeId, text: machineText(200), pack }))
    .query(({ ctx, input }) => ctx.services.lab.complete(input.nodeId, input.text, input.pack)),
});
