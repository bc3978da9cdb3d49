import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { router, viewerProcedure } from '@/server/platform/trpc/init';

const ofNode = z.strictObject({ nodeId: nodeRef });

export const configurationRouter = router({
  /** List the packs in use. */
  packs: viewerProcedure.query(({ ctx }) => ctx.services.configuration.packs()),

  /** Get a pack's variants, effective parameters and file errors. */
  pack: viewerProcedure
    .input(z.strictObject({ pack: machineText(64, 1) }))
    .query(({ ctx, input }) => ctx.services.configuration.pack(input.pack)),

  /** Get a node's active packs, parameters, file errors and groups. */
  onNode: viewerProcedure
    .input(ofNode)
    .query(({ ctx, input }) => ctx.services.configuration.onNode(input.nodeId)),
});
