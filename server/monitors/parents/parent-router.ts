import { z } from 'zod';
import { parentEdit, parentRef } from '@/common/fleet/parent';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';

export const parentRouter = router({
  /** List the nodes and monitors that have parents. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.parents.list()),

  /** List all nodes and monitors, any of which can be a parent. */
  candidates: viewerProcedure.query(({ ctx }) => ctx.services.parents.candidates()),

  /** Get the parents and children of a node or monitor. */
  get: viewerProcedure
    .input(z.strictObject({ ref: parentRef }))
    .query(({ ctx, input }) => ctx.services.parents.get(input.ref)),

  /** Replace the parents of nodes and monitors. A cycle is refused. */
  set: operatorProcedure
    .input(parentEdit)
    .mutation(({ ctx, input }) => ctx.services.parents.set(input, ctx.actor)),
});
